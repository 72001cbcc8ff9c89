# The workers wait for a store, so the CPU never tells the autoscaler of the surge.
run: {duration: 5m, warmup: 10s}
slo: {availability: 99.5%}
policies: {client: [{timeout: 5s}]}
services:
  edge:
    instances: 2
    workers: 2
    cores: 1
    startup: 25s
    autoscale: {min: 2, max: 8, cpu: 0.7}
    endpoints: {route: [{compute: 18ms}, {call: kv.get}]}
  kv: {stateful: true, workers: 100, endpoints: {get: [{wait: 42ms}]}}
workloads:
  users: {target: edge.route, policy: client, arrivals: {poisson: {rate: 25/s}}}
faults: [{at: 60s, for: 2m, surge: {workload: users, factor: 3}}]

#> advice
#= fixes[0].price.instances == `0` && fixes[0].price.cores == `0`
#= fixes[0].ids == ['raise:workers'] && !contains(fixes[].ids[], 'lower:autoscale.cpu')
#> fixes set:threading
#= fixes[0].holds && fixes[0].effort == 'code'
