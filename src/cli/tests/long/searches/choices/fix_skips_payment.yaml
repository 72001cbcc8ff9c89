run: {duration: 40s}
slo: {availability: 99.5%, latency: {p99: 800ms}}
policies: {browser: [{timeout: 2s}], bank: [{timeout: 1s}]}
services:
  payment: {workers: 16, endpoints: {charge: [{call: bank.charge, policy: bank}]}}
  bank: {external: true, workers: 64, endpoints: {charge: [{compute: {exponential: {mean: 80ms}}}]}}
workloads: {buyers: {target: payment.charge, policy: browser, arrivals: {poisson: {rate: 70/s}}}}
faults: [{at: 10s, for: 5s, slow: {service: bank, factor: 10}}]
