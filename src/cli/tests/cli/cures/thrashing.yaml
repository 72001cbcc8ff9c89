run: {duration: 60s, warmup: 10s}
slo: {availability: 99%, latency: {p99: 1s}}
policies:
  client: [{timeout: 3s}]
services:
  api:
    instances: 12   # scaled up after the last incident
    workers: 50
    pools: {db: {size: 5, max_wait: 2s}}   # HikariCP
    endpoints:
      book:
        - compute: {exponential: {mean: 5ms}}
        - hold: db
          steps: [{call: pg.query}]
  pg:
    instances: 1   # the one primary
    workers: 200
    contention: {alpha: 5%, beta: 1%}
    endpoints: {query: [{compute: {exponential: {mean: 60ms}}}]}
workloads:
  fans: {target: api.book, policy: client, arrivals: {poisson: {rate: 50/s}}}
faults:
  - {at: 20s, for: 2s, pause: {service: pg}}   # a checkpoint
