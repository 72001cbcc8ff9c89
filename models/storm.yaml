# The three tiers of models/three_tier.yaml in a retry storm: the benchmark for what failures cost a simulator.
#
# Every call crosses the network, and has a timeout, retries with jitter and a circuit breaker. Every queue is
# bounded. For half of the run the database takes three times as long, so that it serves 2,667 queries a second
# where 5,600 are asked for.
#
# What it shows: the database could still serve 48 % of the requests, but far fewer succeed. A full queue of
# the database is a wait of 75 ms, and its callers give up after 50 ms, so it works for callers that have
# gone. Each tier retries, and the breakers open and close all the time. A short queue and a plain timeout
# let through nearly all that it can serve; neither of the two helps alone.
#
# The programs in benches/peers simulate the same system on other engines, and agree with this model on its
# availability and its attempts per call.
#
# Try
#   stormglass run models/storm.yaml --set services.db.queue.capacity=60
#   stormglass run models/storm.yaml --set services.db.queue.capacity=60 --set 'policies.eager=[{timeout: 50ms}]'
name: storm
run: {duration: 60s, warmup: 0s, seed: 1}

network: {within_zone: {latency: {lognormal: {p50: 200us, p99: 1ms}}}}

policies:
  eager:
    - retry: {attempts: 3, backoff: {exponential: {initial: 10ms}}, jitter: full, retry_on: [timeout, rejected, error]}
    - circuit_breaker: {window: {count: 100}, failure_rate: 90%, open_for: 100ms}
    - timeout: 50ms

services:
  gateway:
    workers: 8
    queue: {capacity: 200}
    threading: async
    stateful: false
    endpoints:
      get:
        - compute: {exponential: {mean: 1ms}}
        - call: a.get
          policy: eager
  a:
    instances: 4
    workers: 4
    queue: {capacity: 200}
    threading: async
    balancer: random
    endpoints:
      get:
        - compute: {exponential: {mean: 2ms}}
        - call: db.query
          policy: eager
  db:
    workers: 16
    queue: {capacity: 200}
    threading: async
    stateful: true
    endpoint_kinds: {query: read}
    endpoints:
      query:
        - compute: {exponential: {mean: 2ms}}

workloads:
  clients: {target: gateway.get, policy: eager, arrivals: {poisson: {rate: 5600/s}}}

faults:
  - {at: 15s, for: 30s, slow: {service: db, factor: 3}}
