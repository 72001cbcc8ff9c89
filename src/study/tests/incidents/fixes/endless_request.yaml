# A request that never ends is killed.
# One request keeps the lock for an hour. The slow second at the start has nothing to do with it.
run: {duration: 40s}
slo: {workloads: {users: {availability: 90%}}}
policies: {p: [timeout: 1s]}
services:
  db:
    workers: 500
    pools: {row: {size: 1}}
    endpoints: {get: [{hold: row, steps: [compute: 1ms]}], scan: [{hold: row, steps: [wait: 1h]}]}
workloads:
  users: {target: db.get, policy: p, arrivals: {poisson: {rate: 5/s}}}
  report: {target: db.scan, policy: p, batch: {size: 1, at: 5s}}
faults: [{at: 0s, for: 1s, slow: {service: db, factor: 2}}]

#> fixes
#= contains(search.recoveries[].keys(settings)[], 'services.db.endpoints.scan')
#~ kill the requests that `db` is serving
#= length(search.triggers) == `1` && contains(search.triggers[0], 'workloads.report.batch.at')
#= contains(search.missed_without[0], 'faults.0')
