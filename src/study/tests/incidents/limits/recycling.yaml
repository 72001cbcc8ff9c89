run: {duration: 240s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 1s}}
policies:
  client: [timeout: 5s]
services:
  app:
    instances: 10
    workers: 2
    balancer: round_robin
    startup: 5s
    warm_up: {for: 5s, slow: 2}
    recycle: {after: 300}
    memory: {limit: 1GiB, base: 300MiB}
    endpoints: {page: [compute: {lognormal: {mean: 90ms, cv: 0.5}}, call: db.select, leak: 1MiB]}
  db: {stateful: true, workers: 30, endpoints: {select: [compute: {lognormal: {mean: 10ms, cv: 0.5}}]}}
workloads:
  users: {target: app.page, policy: client, arrivals: {poisson: {rate: 40/s}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.app.recycle.jitter 0 low')
