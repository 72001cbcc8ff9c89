# One of ten instances fails at once. It never has a request in flight, so `least_requests` prefers it.
run: {duration: 30s}
slo: {availability: 95%}
services:
  api: {instances: 10, workers: 20, balancer: least_requests, endpoints: {get: [{compute: 200ms}]}}
workloads:
  users: {target: api.get, arrivals: {poisson: {rate: 100/s}}}
faults: [{at: 5s, errors: {instance: api-1, ratio: 100%, before_work: true}}]

#> explain
#= diagnosis.incidents[0].root_causes[].[mechanism, at] == [['balancer', 'api'], ['errors', 'api']]

#> explain
#+ faults.0={at: 5s, crash: {instance: api-1}}
#= diagnosis.incidents[0].root_causes[].mechanism == ['balancer', 'stale_endpoints']

# In turn, or after its work, it gets a tenth of the requests.
#> explain
#+ services.api.balancer=round_robin
#= diagnosis.incidents[0].root_causes[].mechanism == ['errors']

#> explain
#+ faults.0.errors.before_work=false
#= diagnosis.incidents[0].root_causes[].mechanism == ['errors']
