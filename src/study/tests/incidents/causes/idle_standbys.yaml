# Idle standbys are no uneven load.
run: {duration: 10s}
policies: {p: [timeout: 1s]}
services: {db: {instances: 3, replication: {protocol: standby}, endpoints: {get: [compute: 100ms]}}}
workloads: {u: {target: db.get, policy: p, arrivals: {poisson: {rate: 20/s}}}}

#> explain
#= diagnosis.incidents[0].root_causes[0].[mechanism, at] == ['hot_instance', 'db']
#~ requests go to its leader
