# The pool keeps no idle connection, so each query pays for a login.
run: {duration: 1m}
slo: {latency: {p95: 50ms}}
services:
  app:
    workers: 50
    pools: {db: {size: 25, to: db, idle_timeout: 0s}}
    endpoints: {page: [{hold: db, connect: [{call: db.login}], steps: [{call: db.query}]}]}
  db: {stateful: true, workers: 100, endpoints: {login: [{compute: 80ms}], query: [{compute: 1ms}]}}
workloads:
  users: {target: app.page, arrivals: {poisson: {rate: 5/s}}}

#> diagnose
#= diagnosis.incidents[0].limits[0].[path, confirmed] == ['services.app.pools.db.idle_timeout', `true`]
#~ opening connections
