run: {duration: 60s, seed: 18}
slo: {availability: 99.5%}
policies: {a: [{timeout: 400ms}], b: [{timeout: 200ms}]}
services:
  front: {workers: 16, endpoints: {get: [{call: back.get, policy: b}]}}
  back: {instances: 2, workers: 2, endpoints: {get: [{compute: {lognormal: {p50: 20ms, p99: 40ms}}}]}}
workloads: {users: {target: front.get, policy: a, arrivals: {poisson: {rate: 40/s}}}}
scenarios:
  slow: {faults: [{at: 10s, for: 15s, slow: {service: back, factor: 3}}]}
  errors: {faults: [{at: 10s, for: 15s, errors: {service: back, ratio: 5%}}]}
  surge: {faults: [{at: 10s, for: 15s, surge: {workload: users, factor: 4}}]}
  inner: {set: {policies.b.retry: {attempts: 3}}}
  many: {set: {policies.b.retry: {attempts: 6}}}
  short queue: {set: {services.back.queue: {capacity: 4}}}
  both: {set: {policies.b.retry: {attempts: 3}, policies.a.retry: {attempts: 3}}}
