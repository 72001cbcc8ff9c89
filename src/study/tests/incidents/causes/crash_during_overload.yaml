# A crash that requests only run into is no cause.
# Of 160 requests a second, 120 fail with four instances, and 130 with three.
run: {duration: 10s}
services:
  app:
    instances: 4
    queue: {capacity: 1}
    discovery: {health_check: {interval: 100ms, timeout: 50ms}}
    endpoints: {get: [compute: 100ms]}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 160/s}}}}
faults: [{at: 1ms, crash: {instance: app-1}}]

#> fixes
#= bursts[0].roots[0].key == 'faults.0'
#= search.left_out[?is_cause[0]].path == `[]`
#= search.left_out[0].failed[0] | @ >= `1080` && @ <= `1320`
