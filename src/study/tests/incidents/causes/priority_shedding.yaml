# The service sheds load, and has no rate limit.
run: {duration: 60s}
services:
  s: {admission: {priority_shedding: {}}, endpoints: {get: [{compute: 10ms}]}}
workloads: {u: {target: s.get, keys: {count: 1000}, arrivals: {poisson: {rate: 120/s}}}}

#> diagnose
#= diagnosis.incidents[0].root_causes[0].mechanism == 'load_shedding'
