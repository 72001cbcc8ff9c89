# All users of `staff` hang from the warm-up on.
run: {duration: 20s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 300ms}}
services:
  api: {instances: 2, workers: 8, endpoints: {get: [{compute: 10ms}]}}
  db: {instances: 1, workers: 8, endpoints: {get: [{compute: 10ms}]}}
workloads:
  web: {target: api.get, arrivals: {poisson: {rate: 100/s}}}
  staff: {target: db.get, closed: {users: 5, think: 100ms}}
faults: [{at: 1s, for: 100s, pause: {service: db}}]
