# Two cores of 20 ms serve 100 req/s. The mean load is a third of the peak.
run: {duration: 12m, warmup: 10s}
slo: {availability: 99%, latency: {p99: 1s}}
policies: {app: [{timeout: 3s}]}
services:
  api: {instances: 2, workers: 100, cores: 1, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}
workloads:
  users:
    target: api.get
    policy: app
    arrivals: {poisson: {rate: [{at: 0s, rate: 10/s}, {at: 5m, rate: 60/s, ramp: 30s}, {at: 7m, rate: 10/s, ramp: 30s}]}}
