# A slow primary is repaired or failed over.
run: {duration: 30s}
policies: {p: [timeout: 1s]}
services:
  db:
    instances: 2
    workers: 50
    replication: {protocol: standby, promotion: 2s}
    endpoints: {get: [compute: 10ms]}
workloads: {u: {target: db.get, policy: p, arrivals: {deterministic: {rate: 2/s}}}}
faults: [{at: 8s, slow: {instance: db-1, factor: 200}}]

#> fixes
#= contains(search.recoveries[].keys(settings)[], 'faults.0.for')
#~ end `db-1 slow x200`
#= contains(join(' ', search.recoveries[].settings.faults), 'leader: db')
#~ fails over
