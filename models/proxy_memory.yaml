# A proxy buffers 1 MiB for each request. One route in five leads to `reports`, which stalls for a minute at 1 m; the
# others lead to `shop`, which stays healthy.
#
# What it shows: an asynchronous proxy never runs out of workers, so it runs out of memory. Each instance has
# room for (512 − 112) ÷ 1 = 400 requests and gets 20/s for `reports`, so it is killed about 20 s after the
# stall begins, with all its requests. The first restart is immediate, the second waits 10 s, and meanwhile
# requests for `shop` fail, too. The proxy survives any stall if rate × timeout stays below its room, with a
# margin for random arrivals: here with a timeout of 15 s. A bulkhead does the same at any rate.
#
# The numbers are invented.
#
# Try
#   stormglass compare models/proxy_memory.yaml
name: proxy-memory
run: {duration: 3m, warmup: 10s, seed: 1}
slo: {workloads: {shoppers: {availability: 99.9%}}}

policies:
  upstream: [{timeout: 60s}]

services:
  proxy:
    instances: 2
    workers: 4
    threading: async
    memory: {limit: 512MiB, base: 112MiB, per_request: 1MiB}
    startup: 5s
    endpoints:
      shop: [{compute: 200us}, {call: shop.get, policy: upstream}]
      reports: [{compute: 200us}, {call: reports.get, policy: upstream}]
  shop: {instances: 2, workers: 16, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}
  reports: {instances: 2, workers: 16, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {exponential: {mean: 50ms}}}]}}

workloads:
  shoppers: {target: proxy.shop, arrivals: {poisson: {rate: 160/s}}}
  analysts: {target: proxy.reports, arrivals: {poisson: {rate: 40/s}}}

faults:
  - {at: 1m, for: 1m, pause: {service: reports}}

decisions:
  protection:
    question: What keeps the proxy from running out of memory?
    options:
      short_timeout: {policies.upstream: [{timeout: 15s}]}
      bulkhead: {policies.upstream: [{bulkhead: {max_concurrent: 200}}, {timeout: 60s}]}
