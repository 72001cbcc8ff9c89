# A shared pool with a connection for each instance is no lock.
run: {duration: 60s}
policies: {c: [timeout: 1s]}
services:
  api: {instances: 4, workers: 99, pools: {db: {size: 4, shared: true}}, endpoints: {get: [{hold: db, steps: [wait: 200ms]}]}}
workloads: {u: {target: api.get, policy: c, arrivals: {poisson: {rate: 30/s}}}}

#> explain
#= bursts[0].roots[0].label == 'connection pool api.db'
