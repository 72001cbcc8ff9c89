run: {duration: 7m}
slo: {availability: 99.5%}
policies:
  client: [{timeout: 5s}]
services:
  tiles:
    instances: 6
    workers: 2
    startup: 45s
    queue: {capacity: 30}
    balancer: round_robin
    autoscale: {min: 1, max: 12, utilization: 60%, cooldown: 1m}
    endpoints: {draw: [{compute: 500ms}]}
workloads:
  maps: {target: tiles.draw, policy: client, arrivals: {poisson: {rate: 14/s}}}
faults:
  - {at: 30s, for: 2m, surge: {workload: maps, factor: 0}}
