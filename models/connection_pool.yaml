# How many connections should a service hold to its database? Four instances of a shop take 1,500 orders a second, and
# each order holds a connection for two queries. The database gets most done with 31 queries at a time; with more, they
# slow each other down (`contention`).
#
# What it shows: 8 connections for each instance are enough. A pool of 100 does as well until the database
# is five times slower for 5 s. Then 400 queries run at the same time, the database gets less done than
# comes in, and it stays so after the fault: nearly all orders fail until the end. With 8 connections the
# shop recovers as soon as the database is fast again.
#
# The numbers are made up. HikariCP's page "About Pool Sizing" reports that a smaller pool was faster with an
# Oracle database: https://github.com/brettwooldridge/HikariCP/wiki/About-Pool-Sizing
#
# Try
#   stormglass compare models/connection_pool.yaml                   # the sizes below, side by side
#   stormglass run models/connection_pool.yaml --set services.shop.pools.db.size=100
name: connection-pool
run: {duration: 1m, warmup: 5s, seed: 1, replications: 5}
slo: {availability: 90%, latency: {p99: 1s}}

network: {within_zone: {latency: 200us}}

policies:
  customer: [timeout: 2s]

services:
  shop:
    instances: 4
    workers: 400
    queue: {capacity: 100}
    abandoned: cancel
    balancer: round_robin
    pools: {db: {size: 8, max_wait: 500ms}}
    endpoints:
      order:
        - hold: db
          steps: [{call: db.read}, {call: db.write}]
  db:
    workers: 1000
    contention: {alpha: 2%, beta: 0.1%}
    stateful: true
    endpoint_kinds: {read: read, write: write}
    endpoints:
      read: [{compute: {exponential: {mean: 3ms}}}]
      write: [{compute: {exponential: {mean: 3ms}}}]

workloads:
  customers:
    target: shop.order
    policy: customer
    arrivals: {poisson: {rate: 1500/s}}

faults:
  - {at: 20s, for: 5s, slow: {service: db, factor: 5}}

decisions:
  size:
    question: How large should the connection pool be?
    today: 8 connections
    options:
      3 connections: {services.shop.pools.db.size: 3}
      30 connections: {services.shop.pools.db.size: 30}
      100 connections: {services.shop.pools.db.size: 100}
