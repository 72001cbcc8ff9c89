# No call to `db` times out: at most 20 wait there, for 160 ms.
run: {duration: 60s, warmup: 5s}
policies: {client: [{timeout: 2s}], to_db: [{timeout: 1s}]}
services:
  web: {workers: 20, endpoints: {get: [{call: db.get, policy: to_db}]}}
  db: {workers: 2, endpoints: {get: [{compute: 16ms}]}}
workloads: {u: {target: web.get, policy: client, arrivals: {poisson: {rate: 60/s}}}}
faults: [{at: 10s, for: 20s, surge: {workload: u, factor: 3}}]

#> diagnose
#= diagnosis.incidents[0].root_causes[0].[mechanism, at, holder] == ['workers', 'db', 'db.get']
#= diagnosis.incidents[0].limits[?confirmed].path | contains(@, 'services.db.workers') && !contains(join(' ', @), 'timeout')
