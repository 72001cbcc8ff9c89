# Few failures in each window do not end as recovered.
# From 20 s on, 3 % of the requests wait for a lock that is never released.
run: {duration: 120s}
policies: {c: [timeout: 1s]}
services:
  db:
    threading: async
    pools: {table: {size: 1}}
    endpoints:
      query: [choose: [{weight: 97, steps: []}, {weight: 3, steps: [{hold: table, steps: [wait: 1ms]}]}]]
      delete: [{hold: table, steps: [wait: 1h]}]
workloads:
  u: {target: db.query, policy: c, arrivals: {poisson: {rate: 60/s}}}
  job: {target: db.delete, batch: {size: 1, at: 20s}}

#> explain
#= bursts[*].end.recovered == [`false`]
