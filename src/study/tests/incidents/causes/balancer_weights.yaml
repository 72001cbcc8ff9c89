# Weights are blamed for uneven load before connections.
run: {duration: 20s}
policies: {p: [timeout: 1s]}
services:
  db:
    instances: 2
    balancer: {per_connection: {connections: 100, balancer: {weighted: [9, 1]}}}
    endpoints: {get: [compute: 10ms]}
workloads: {u: {target: db.get, policy: p, arrivals: {deterministic: {rate: 140/s}}}}

#> explain
#= contains(bursts[0].roots[0].label, 'weights')
