# Releases in quick succession run all their generations.
run: {duration: 60s}
services:
  web:
    shutdown: {pre_stop: 50s, grace: 60s}
    pools: {db: {size: 1, min_size: 1, to: db}}
    endpoints: {get: [{hold: db, steps: [call: db.get]}]}
  db: {connections: {max: 3}, endpoints: {get: []}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 10/s}}}}
deployments:
  - {service: web, at: 10s, strategy: &beside {rolling: {max_surge: 1, max_unavailable: 0}}}
  - {service: web, at: 20s, strategy: *beside}
  - {service: web, at: 30s, strategy: *beside}

#> explain
# The fourth generation finds all three connections taken.
#= bursts[0].from_s == `30`
