# DeathStarBench's social network: deep fan-out, caches in front of databases, one slow database.
#
# What it shows: 23 services and 32 edges; a new post calls seven services, and through them many more. At
# 1 m the posts' database becomes five times slower for 20 s and can no longer keep up. The cache in front
# of it serves nine reads in ten, but those that miss it hold the workers of the timelines, so their other
# reads wait, too. A new post must be stored, and waits for seconds.
#
# Facts
# - Services, edges, requests: github.com/delimitrou/DeathStarBench, Apache-2.0, commit 6ecb097, read from its
#   source, no code copied. ComposePost starts text, user, media and unique-id at once, then stores the post,
#   then writes the two timelines one after the other.
# - Mix 60/30/10 of home timeline, user timeline and compose: wrk2's mixed-workload.lua. Follow, login,
#   register and the opening of short links are not in that mix; here they are about one request in a hundred,
#   so that every edge carries traffic.
# - Timeouts of 10 s and 512 connections per pool: service-config.json.
# - Service times are plausible, not measured: 0.1 ms for memcached and Redis, 1 ms with a tail of 10 ms for
#   MongoDB, 0.2 to 1 ms for a C++ Thrift handler. Nine cache lookups in ten are hits.
# Zones, discovery and SLOs are ours: a Kubernetes cluster over three zones.
#
# Try
#   stormglass size models/social_network.yaml --calm --load 2x
#   stormglass run models/social_network.yaml --set services.post-storage-mongodb.workers=4
#   stormglass run models/social_network.yaml --set policies.thrift.timeout=50ms
#   stormglass run models/social_network.yaml --set workloads.read_home_timeline.arrivals.poisson.rate=3000/s
name: social-network
run: {duration: 3m, warmup: 10s, seed: 3}
slo: {availability: 99.9%, latency: {p50: 15ms, p99: 100ms}}

zones: {a: {nodes: 2}, b: {nodes: 2}, c: {nodes: 2}}

network:
  within_zone: &nearby {latency: {lognormal: {p50: 100us, p99: 500us}}}
  between_zones: *nearby

policies:
  client:
    - timeout: 10s
  thrift:
    - timeout: 10s

services:
  nginx-thrift:
    instances: 2
    workers: 16
    threading: async
    discovery: kubernetes
    endpoints:
      compose: [{compute: {exponential: {mean: 400us}}}, {call: compose-post-service.compose, policy: thrift}]
      home_timeline: [{compute: {exponential: {mean: 300us}}}, {call: home-timeline-service.read, policy: thrift}]
      user_timeline: [{compute: {exponential: {mean: 300us}}}, {call: user-timeline-service.read, policy: thrift}]
      follow: [{compute: {exponential: {mean: 300us}}}, {call: social-graph-service.follow, policy: thrift}]
      login: [{compute: {exponential: {mean: 300us}}}, {call: user-service.login, policy: thrift}]
      register: [{compute: {exponential: {mean: 300us}}}, {call: user-service.register, policy: thrift}]
  compose-post-service:
    instances: 2
    workers: 16
    discovery: kubernetes
    endpoints:
      compose:
        - compute: {exponential: {mean: 500us}}
        - parallel:
            - [{call: text-service.compose, policy: thrift}]
            - [{call: user-service.compose_creator, policy: thrift}]
            - [{call: media-service.compose, policy: thrift}]
            - [{call: unique-id-service.compose, policy: thrift}]
        - {call: post-storage-service.store, policy: thrift}
        - {call: user-timeline-service.write, policy: thrift}
        - {call: home-timeline-service.write, policy: thrift}
  text-service:
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      compose:
        - compute: {exponential: {mean: 800us}}
        - parallel:
            - [{call: url-shorten-service.shorten, policy: thrift}]
            - [{call: user-mention-service.compose, policy: thrift}]
  url-shorten-service:
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      shorten: [{compute: {exponential: {mean: 300us}}}, {call: url-shorten-mongodb.insert, policy: thrift}]
      open:
        - compute: {exponential: {mean: 200us}}
        - {call: url-shorten-memcached.get, policy: thrift}
        - choose:
            - {weight: 90, steps: []}
            - {weight: 10, steps: [{call: url-shorten-mongodb.find, policy: thrift}]}
  user-mention-service:
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      compose:
        - compute: {exponential: {mean: 300us}}
        - {call: user-memcached.get, policy: thrift}
        - choose:
            - {weight: 90, steps: []}
            - {weight: 10, steps: [{call: user-mongodb.find, policy: thrift}]}
  media-service: {workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {compose: read}, endpoints: {compose: [{compute: {exponential: {mean: 200us}}}]}}
  unique-id-service: {workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {compose: write}, endpoints: {compose: [{compute: {exponential: {mean: 100us}}}]}}
  user-service:
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {compose_creator: read}
    endpoints:
      compose_creator: [{compute: {exponential: {mean: 200us}}}]
      get_user_id: &lookup
        - compute: {exponential: {mean: 300us}}
        - {call: user-memcached.get, policy: thrift}
        - choose:
            - {weight: 90, steps: []}
            - {weight: 10, steps: [{call: user-mongodb.find, policy: thrift}]}
      login: *lookup
      register:
        - compute: {exponential: {mean: 500us}}
        - {call: user-mongodb.insert, policy: thrift}
        - {call: social-graph-service.insert_user, policy: thrift}
  post-storage-service:
    instances: 2
    workers: 32
    discovery: kubernetes
    endpoints:
      store: [{compute: {exponential: {mean: 400us}}}, {call: post-storage-mongodb.insert, policy: thrift}]
      read:
        - compute: {exponential: {mean: 700us}}
        - {call: post-storage-memcached.get, policy: thrift}
        - choose:
            - {weight: 90, steps: []}
            - {weight: 10, steps: [{call: post-storage-mongodb.find, policy: thrift}]}
  user-timeline-service:
    instances: 2
    workers: 16
    discovery: kubernetes
    endpoints:
      write:
        - compute: {exponential: {mean: 300us}}
        - {call: user-timeline-mongodb.insert, policy: thrift}
        - {call: user-timeline-redis.update, policy: thrift}
      read:
        - compute: {exponential: {mean: 400us}}
        - {call: user-timeline-redis.get, policy: thrift}
        - choose:
            - {weight: 90, steps: []}
            - {weight: 10, steps: [{call: user-timeline-mongodb.find, policy: thrift}]}
        - {call: post-storage-service.read, policy: thrift}
  home-timeline-service:
    instances: 2
    workers: 16
    discovery: kubernetes
    endpoints:
      write:
        - compute: {exponential: {mean: 400us}}
        - {call: social-graph-service.followers, policy: thrift}
        - {call: home-timeline-redis.update, policy: thrift}
      read:
        - compute: {exponential: {mean: 400us}}
        - {call: home-timeline-redis.get, policy: thrift}
        - {call: post-storage-service.read, policy: thrift}
  social-graph-service:
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      followers:
        - compute: {exponential: {mean: 300us}}
        - {call: social-graph-redis.get, policy: thrift}
        - choose:
            - {weight: 90, steps: []}
            - {weight: 10, steps: [{call: social-graph-mongodb.find, policy: thrift}]}
      insert_user: [{compute: {exponential: {mean: 300us}}}, {call: social-graph-mongodb.insert, policy: thrift}]
      follow:
        - compute: {exponential: {mean: 300us}}
        - parallel:
            - [{call: user-service.get_user_id, policy: thrift}]
            - [{call: user-service.get_user_id, policy: thrift}]
        - parallel:
            - [{call: social-graph-mongodb.insert, policy: thrift}]
            - [{call: social-graph-redis.update, policy: thrift}]
  url-shorten-memcached: {workers: 4, discovery: kubernetes, stateful: true, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {exponential: {mean: 100us}}}]}}
  user-memcached: {workers: 4, discovery: kubernetes, stateful: true, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {exponential: {mean: 100us}}}]}}
  post-storage-memcached: {workers: 4, discovery: kubernetes, stateful: true, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {exponential: {mean: 100us}}}]}}
  home-timeline-redis:
    workers: 1
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {get: read, update: idempotent_write}
    endpoints:
      get: [{compute: {exponential: {mean: 100us}}}]
      update: [{compute: {exponential: {mean: 150us}}}]
  user-timeline-redis:
    workers: 1
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {get: read, update: idempotent_write}
    endpoints:
      get: [{compute: {exponential: {mean: 100us}}}]
      update: [{compute: {exponential: {mean: 100us}}}]
  social-graph-redis:
    workers: 1
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {get: read, update: idempotent_write}
    endpoints:
      get: [{compute: {exponential: {mean: 100us}}}]
      update: [{compute: {exponential: {mean: 100us}}}]
  url-shorten-mongodb:
    workers: 2
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {find: read, insert: write}
    endpoints:
      find: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
      insert: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
  user-mongodb:
    workers: 2
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {find: read, insert: write}
    endpoints:
      find: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
      insert: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
  post-storage-mongodb:
    workers: 2
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {find: read, insert: write}
    endpoints:
      find: [{compute: {lognormal: {p50: 2ms, p99: 15ms}}}]      # ten posts at once
      insert: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
  user-timeline-mongodb:
    workers: 2
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {find: read, insert: write}
    endpoints:
      find: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
      insert: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
  social-graph-mongodb:
    workers: 2
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {find: read, insert: write}
    endpoints:
      find: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]
      insert: [{compute: {lognormal: {p50: 1ms, p99: 10ms}}}]

workloads:
  read_home_timeline: {target: nginx-thrift.home_timeline, policy: client, arrivals: {poisson: {rate: 600/s}}}
  read_user_timeline: {target: nginx-thrift.user_timeline, policy: client, arrivals: {poisson: {rate: 300/s}}}
  compose_post: {target: nginx-thrift.compose, policy: client, arrivals: {poisson: {rate: 100/s}}}
  open_short_link: {target: url-shorten-service.open, policy: client, arrivals: {poisson: {rate: 10/s}}}
  login: {target: nginx-thrift.login, policy: client, arrivals: {poisson: {rate: 5/s}}}
  register: {target: nginx-thrift.register, policy: client, arrivals: {poisson: {rate: 1/s}}}
  follow: {target: nginx-thrift.follow, policy: client, arrivals: {poisson: {rate: 5/s}}}

faults:
  - {at: 1m, for: 20s, slow: {service: post-storage-mongodb, factor: 5}}
