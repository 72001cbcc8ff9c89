# A lost instance is not blamed while another is idle.
# All requests go to the first instance, so it does not matter that the third is down.
run: {duration: 30s}
policies: {p: [timeout: 1s]}
services: {db: {instances: 3, balancer: pick_first, endpoints: {get: [compute: 100ms]}}}
workloads: {u: {target: db.get, policy: p, arrivals: {deterministic: {rate: 15/s}}}}
faults: [{at: 1s, crash: {instance: db-3}}]

#> explain
#= bursts[0].roots[0].kind == 'hot_instance'
