# The peak needs 6 cores of `search` (60/s × 100 ms) and 13.2 of `index`.
run: {duration: 12m, warmup: 10s}
slo: {availability: 99%, latency: {p99: 2s}}
zones: {a: {nodes: 3}, b: {nodes: 3}, c: {nodes: 3}}
policies: {app: [{timeout: 5s}]}
x-pod: &pod {instances: 3, workers: 100, cores: 1, startup: 20s, balancer: round_robin, discovery: {kubernetes: {}}}
services:
  search: {<<: *pod, autoscale: {min: 3, max: 8, utilization: 60%}, endpoints: {find: [{compute: 100ms}, {call: index.query}]}}
  index: {<<: *pod, cores: 4, stateful: true, endpoints: {query: [{compute: 220ms}]}}
workloads:
  users:
    target: search.find
    policy: app
    arrivals: {poisson: {rate: [{at: 0s, rate: 10/s}, {at: 8m, rate: 60/s, ramp: 30s}, {at: 10m, rate: 10/s, ramp: 30s}]}}
