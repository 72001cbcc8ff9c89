# Caches protect a database, until all of them are empty at once. A catalogue has four instances, and each
# caches up to half of its twenty thousand articles, so most lookups hit the cache. The database gets the
# rest, which is well below the 400 reads a second that it can serve. At 6 m all instances of the catalogue
# restart at the same time, with empty caches.
#
# What it shows: a metastable failure. The database now gets far more than it can serve, and its queue soon
# fills up. From then on a read waits 2.5 s, but callers give up after 300 ms. So nearly all of the
# database's work is wasted, and a response that comes too late fills no cache. The caches stay cold and the
# database stays overloaded, long after the restart. The requests that still succeed are served from what
# little the caches hold.
#
# It does not happen when the caches can warm up: with fewer requests than the database can serve by itself,
# when one instance is restarted at a time, or when the database only accepts what it can serve in time.
# Retries are not the cause: it happens without them, too.
#
# Try
#   stormglass run models/cold_cache.yaml --set 'faults.0.crash={instance: catalogue-1}'
#   stormglass run models/cold_cache.yaml --set 'workloads.shoppers.arrivals={poisson: {rate: 300/s}}'
#   stormglass run models/cold_cache.yaml --set 'services.db.admission=[{concurrency_limit: {fixed: 60}}]'
#   stormglass run models/cold_cache.yaml --set services.db.queue.capacity=50
#   stormglass run models/cold_cache.yaml --set services.db.abandoned=drop_queued
#   stormglass run models/cold_cache.yaml --set policies.client.0.retry.attempts=1
name: cold-cache
run: {duration: 15m, warmup: 5m, seed: 1}
slo: {availability: 95%, latency: {p99: 300ms}}

network: {within_zone: {latency: 300us}}

policies:
  client:
    - retry: {attempts: 2, backoff: 100ms}
    - timeout: 1s
  lookup: [timeout: 300ms]

services:
  catalogue:
    instances: 4
    workers: 200
    threading: async
    balancer: round_robin
    startup: 5s
    endpoints:
      show:
        - cache:
            keys: {count: 20000, zipf: 1}
            capacity: 10000
            miss: [{call: db.read, policy: lookup}]
        - compute: 500us
  db:
    workers: 4
    queue: {capacity: 1000}
    stateful: true
    endpoint_kinds: {read: read}
    endpoints: {read: [{compute: {exponential: {mean: 10ms}}}]}

workloads:
  shoppers:
    target: catalogue.show
    policy: client
    arrivals: {poisson: {rate: [{at: 0s, rate: 100/s}, {at: 30s, rate: 800/s, ramp: 4m}]}}

faults:
  - {at: 6m, for: 5s, crash: {service: catalogue}}
