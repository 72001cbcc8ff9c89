# A bookshop on virtual machines, with prices: the model for a capacity review.
#
# What it shows: 40 pages a second keep 2.4 cores of `web` busy, 1.2 of `search`, and 1.0 of the database's
# 2. At today's load, `web` and `search` can each do without an instance. As the load grows, the database is
# the first to run out of cores, then `web`, and then `search`. All values are made up.
#
# Try
#   stormglass run models/bookshop.yaml --load 2x
#   stormglass size models/bookshop.yaml --survive instance
name: bookshop
currency: EUR/month
run: {duration: 2m, warmup: 10s}
slo: {availability: 99.5%, latency: {p99: 1500ms}}

policies:
  browser: [timeout: 5s]
  upstream: [retry: {attempts: 2, retry_on: [unavailable]}, timeout: 3s]

services:
  web:
    cores: 2
    workers: 64
    balancer: round_robin
    discovery: {health_check: {interval: 2s}}
    shutdown: {pre_stop: 10s}
    instances: 3
    price: 70
    endpoints:
      page:
        - compute: {lognormal: {mean: 60ms, cv: 0.5}}
        - {call: search.query, policy: upstream}
        - {call: db.select, policy: upstream}
  search:
    cores: 2
    workers: 64
    balancer: round_robin
    discovery: {health_check: {interval: 2s}}
    shutdown: {pre_stop: 10s}
    instances: 2
    price: 110
    endpoints:
      query: [compute: {lognormal: {mean: 30ms, cv: 0.5}}]
  db:
    instances: 2
    cores: 2
    workers: 100
    price: 240
    replication: {protocol: standby, promotion: 10s}
    discovery: {dns: {ttl: 5s}}
    endpoints:
      select: [compute: {lognormal: {mean: 25ms, cv: 0.5}}]

workloads:
  readers: {target: web.page, policy: browser, arrivals: {poisson: {rate: 40/s}}}
