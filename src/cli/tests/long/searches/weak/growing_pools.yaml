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
  users: {target: api.get, policy: client, arrivals: {poisson: {rate: 5/s}}}
