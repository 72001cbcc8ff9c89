run: {duration: 60s}
slo: {availability: 99.5%}
policies: {a: [{timeout: 2s}], b: [{timeout: 1s}]}
services:
  order: {workers: 40, endpoints: {place: [{call: bank.pay, policy: b}]}}
  bank: {workers: 200, endpoints: {pay: [{compute: 100ms}]}}
workloads: {buyers: {target: order.place, policy: a, arrivals: {poisson: {rate: 100/s}}}}
scenarios:
  errors: {faults: [{at: 10s, for: 20s, errors: {service: bank, ratio: 30%}}]}
  down: {faults: [{at: 10s, for: 20s, errors: {service: bank, ratio: 100%}}]}
  one layer: {set: {policies.b.retry: {attempts: 3}}}
  both layers: {set: {policies.b.retry: {attempts: 3}, policies.a.retry: {attempts: 3}}}
