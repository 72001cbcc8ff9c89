# A long exclusive lock is no deadlock.
run: {duration: 20s}
policies: {p: [timeout: 1s]}
services:
  db:
    workers: 30
    pools: {table: {size: 30}}
    endpoints:
      touch: [{hold: table, steps: [compute: 1ms]}]
      migrate: [{hold: table, exclusive: true, steps: [wait: 10s]}]
workloads:
  u: {target: db.touch, policy: p, arrivals: {poisson: {rate: 20/s}}}
  job: {target: db.migrate, batch: {size: 1, at: 4s}}

#> explain
#= bursts[0].roots[0].label == 'connection pool db.table'
