run: {duration: 20m}
services:
  api:
    instances: 2
    startup: 10s
    liveness: {interval: 5s, timeout: 1s, failures: 2, endpoint: ping}
    endpoints: {get: [{compute: 500ms}], ping: []}
workloads: {u: {target: api.get, arrivals: {poisson: {rate: 2.2/s}}}}
deployments: [{service: api, at: 5m, change: {slow: 1.7}, strategy: {rolling: {batch: 1}}}]
