# For most of the run, 70/s come to a system that serves 60/s.
run: {duration: 20m, warmup: 30s}
slo: {availability: 99.5%, latency: {p99: 800ms}}
policies:
  client: [{timeout: 2s}]
services:
  api:
    instances: 2
    workers: 2
    price: 70
    startup: 30s
    balancer: least_requests
    autoscale:
      min: 2   # floor
      max: 3   # ceiling, set by finance
      utilization: 60%
    endpoints: {get: [{compute: {exponential: {mean: 100ms}}}, {call: db.get}]}
  db:
    workers: 8
    price: 400
    endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}
workloads:
  users:
    target: api.get
    policy: client
    arrivals: {poisson: {rate: [{at: 0s, rate: 10/s}, {at: 3m, rate: 70/s, ramp: 6m}, {at: 13m, rate: 10/s, ramp: 5m}]}}
