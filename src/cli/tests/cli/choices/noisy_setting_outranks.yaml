run: {duration: 60s}
slo: {availability: 99%}
policies: {p: [{timeout: 200ms}]}
services:
  order: {workers: 50, endpoints: {place: [{call: promo.price, policy: p, optional: true}]}}
  promo: {workers: 8, endpoints: {price: [{compute: 10ms}, {fail: 1%}]}}
workloads: {buyers: {target: order.place, arrivals: {poisson: {rate: 50/s}}}}
scenarios:
  hangs: {faults: [{at: 10s, for: 30s, slow: {service: promo, factor: 100}}]}
  count: {set: {policies.p: [{circuit_breaker: {window: {time: 5s}, failure_count: 5, open_for: 5s}}, {timeout: 200ms}]}}
  ratio: {set: {policies.p: [{circuit_breaker: {window: {count: 20}, failure_rate: 50%, open_for: 5s}}, {timeout: 200ms}]}}
