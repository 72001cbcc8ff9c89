# Up to 15 instances with 20 connections each ask for 300, and 80 are allowed. Only a pool of 5 fits.
run: {duration: 6m}
slo: {availability: 90%}
policies: {client: [{timeout: 10s}]}
services:
  api:
    instances: 3
    workers: 100
    cores: 1
    abandoned: drop_queued
    startup: {boot: 20s, steps: [{hold: db, steps: [{call: db.query}]}], retry: 10s}
    pools: {db: {size: 20, to: db, min_size: 4, max_wait: 5s}}
    autoscale: {min: 3, max: 15, utilization: 50%}
    endpoints: {get: [{hold: db, steps: [{compute: {exponential: {mean: 160ms}}}, {call: db.query}]}]}
  db: {workers: 100, connections: {max: 80}, endpoints: {query: [{compute: 50ms}]}}
workloads:
  users: {target: api.get, policy: client, arrivals: {poisson: {rate: [{at: 0s, rate: 5/s}, {at: 30s, rate: 50/s, ramp: 2m}]}}}
#> fixes lower:pools.size raise:connections.max
#= diagnosis.incidents[0].root_causes[].mechanism == ['connections']
#= max(fixes[].settings."services.api.pools.db.size") <= `5` && min(fixes[].settings."services.db.connections.max") >= `300`
#~ `api` has opened its connections
