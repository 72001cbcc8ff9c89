# A surge brings 80/s for a capacity of 60/s. Its backlog drains at 60 - 40 a second: as long as the surge lasted.
run: {duration: 2m, warmup: 10s}
slo: {availability: 99%, latency: {p99: 1s}}
policies:
  client: [{timeout: 3s}]
services:
  ocr:
    instances: 3
    workers: 2
    balancer: least_requests
    endpoints:
      scan: [{compute: {exponential: {mean: 100ms}}}]
workloads:
  users: {target: ocr.scan, policy: client, arrivals: {poisson: {rate: 40/s}}}
