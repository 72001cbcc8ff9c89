# The bulkhead of one workload cannot shut out another.
run: {duration: 60s, replications: 4}
slo: {workloads: {quick: {availability: 99%}}}
policies: {few: [bulkhead: {max_concurrent: 2, queue: 1000}]}
services: {web: {workers: 1000, endpoints: {get: [compute: 1ms], scan: [compute: 5s]}}}
workloads:
  quick: {target: web.get, policy: few, arrivals: {poisson: {rate: 50/s}}}
  slow: {target: web.scan, policy: few, arrivals: {deterministic: {rate: 0.39/s}}}

#> run
#= slo[0].verdict == 'met'
