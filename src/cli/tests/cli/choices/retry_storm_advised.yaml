run: {duration: 60s, seed: 8}
slo: {availability: 99%}
policies: {a: [{timeout: 200ms}], b: [{timeout: 100ms}]}
services:
  front: {workers: 16, endpoints: {get: [{call: back.get, policy: b}]}}
  back: {instances: 2, workers: 2, endpoints: {get: [{compute: {lognormal: {p50: 20ms, p99: 40ms}}}]}}
workloads: {users: {target: front.get, policy: a, arrivals: {poisson: {rate: 80/s}}}}
scenarios:
  errors: {faults: [{at: 10s, for: 15s, errors: {service: back, ratio: 30%}}]}
  surge: {faults: [{at: 10s, for: 15s, surge: {workload: users, factor: 2}}]}
  one lost: {faults: [{at: 10s, for: 15s, crash: {instance: back-1}}]}
  breaker: {set: {policies.b.circuit_breaker: {window: {count: 20}, failure_rate: 50%, open_for: 5s}}}
  many: {set: {policies.b.retry: {attempts: 6}}}
  both: {set: {policies.b.retry: {attempts: 3}, policies.a.retry: {attempts: 3}}}
  short queue: {set: {services.back.queue: {capacity: 4}}}
