# A third instance at the start serves 60 requests a second, and half as much load again is 72.
run: {duration: 5m}
slo: {availability: 95%}
policies: {rpc: [{deadline: 2s}]}
services:
  api:
    instances: 2
    workers: 100
    cores: 1
    balancer: round_robin
    discovery: {dns: {ttl: 1h}}
    autoscale: {min: 2, max: 10, utilization: 40%}
    endpoints: {get: [{compute: 50ms}]}
workloads:
  users: {target: api.get, policy: rpc, arrivals: {poisson: {rate: [{at: 0s, rate: 12/s}, {at: 30s, rate: 48/s, ramp: 1m}]}}}
#> advice
#= fixes[0].ids == ['lower:discovery.dns.ttl'] && diagnosis.incidents[0].limits[?confirmed].key == ['discovery.dns.ttl']
#> fixes min_instances
#= fixes[0].results[].holds == `[true, false, false]`
