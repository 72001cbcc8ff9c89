# `db` can serve 50 of 100 requests a second. Its callers' circuit breaker is open most of the time, so it is mostly idle.
run: {duration: 2m}
policies: {p: [circuit_breaker: {window: {count: 20}, minimum_calls: 10, open_for: 5s}, timeout: 200ms]}
services: {db: {instances: 2, endpoints: {get: [compute: 40ms]}}}
workloads: {u: {target: db.get, policy: p, arrivals: {deterministic: {rate: 100/s}}}}

#> explain
#= diagnosis.incidents[0].root_causes[0].[mechanism, at] == ['workers', 'db']
#= contains(diagnosis.incidents[0].made_worse[*].mechanism, 'circuit_breaker')
#~ at times has no free workers
