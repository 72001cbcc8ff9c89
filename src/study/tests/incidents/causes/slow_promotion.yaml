# Writes fail for the 20 s that the promotion of a standby takes.
run: {duration: 2m}
slo: {availability: 90%}
policies: {sql: [{timeout: 2s}]}
services:
  app: {workers: 100, endpoints: {save: [{call: db.put, policy: sql}]}}
  db: {instances: 2, workers: 10, replication: {protocol: standby, promotion: 20s}, endpoints: {put: [{compute: 2ms}]}}
workloads: {users: {target: app.save, arrivals: {poisson: {rate: 20/s}}}}
faults: [{at: 30s, crash: {leader: db, mode: blackhole}}]

#> diagnose
#= diagnosis.incidents[0].root_causes[0].[mechanism, at] == ['failover', 'db']
#~ no primary, until a standby is promoted

#> advice
#= fixes[0].ids == ['cut:replication.promotion'] && length(fixes[1:] | [?drawbacks == `[]`]) == `0`
