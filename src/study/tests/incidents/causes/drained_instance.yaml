# Draining an instance does not make the others fail.
run: {duration: 60s}
policies: {c: [timeout: 1s]}
services:
  api: {instances: 2, endpoints: {get: [fail: 50%]}}
workloads: {u: {target: api.get, arrivals: {poisson: {rate: 30/s}}}}
config: {pushes: [{at: 1ms, set: {services.api.drained: [api-1]}}]}

#> explain
#= bursts[0].roots[0].kind == 'handler'
