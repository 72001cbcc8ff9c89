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
#= diagnosis.incidents[0].root_causes[0].mechanism == 'hot_instance'
#~ its balancer has weights
