# The source of a cache stands still for four times the TTL.
run: {duration: 4m}
slo: {availability: 99%}
policies: {out: [{timeout: 2s}]}
services:
  site:
    workers: 100
    endpoints: {page: [{cache: {keys: {count: 10}, ttl: 30s, starts: aged, miss: [{call: cms.get, policy: out}]}}]}
  cms: {external: true, workers: 50, endpoints: {get: [{compute: 30ms}]}}
workloads:
  users: {target: site.page, arrivals: {poisson: {rate: 10/s}}}
faults: [{at: 30s, for: 2m, pause: {service: cms}}]

#> advice
#= fixes[].ids[] == ['serve_stale', 'raise:timeout'] && fixes[0].results[0].lost_work.mean < `0.001`
#= contains(search.table.tried[?result == 'meets'].change, 'raise `timeout` of policy `out` from 2s to 2m')
