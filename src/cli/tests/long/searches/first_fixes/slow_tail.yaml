run: {duration: 10m, warmup: 10s}
slo: {latency: {p99_9: 100ms}}
policies: {client: [{timeout: 5s}]}
services:
  api:
    instances: 4
    workers: 16
    endpoint_kinds: {search: read}
    endpoints:
      search:
        - choose:
            - {weight: 99, steps: [{compute: 10ms}]}
            - {weight: 1, steps: [{compute: 1s}]}
workloads:
  users: {target: api.search, policy: client, arrivals: {poisson: {rate: 100/s}}}
