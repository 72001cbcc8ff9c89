# Two services lose the same machine. Callers of `catalogue` find its instances through a registry with
# leases, by Eureka's defaults; callers of `recommend` through gossip, by memberlist's defaults.
#
# What it shows: how long callers take to notice, and what that costs.
# - At 10 m node a-8 crashes, and with it one of eight instances of each service. Gossip declares it dead
#   within seconds. With leases it takes minutes, in which every eighth call goes to the dead instance: the
#   last lease lives for 180 s (Eureka counts its 90 s twice), then until the next eviction, which runs once
#   a minute, then until the registry updates the list that it hands out, and then until each caller's next
#   fetch. A retry hides most of it, at the price of more calls.
# - At 25 m both registries are down for 2 m. That alone does no harm, as callers keep their lists. But node
#   a-7 crashes at 26 m, when no registry can notice it. The registries come back empty and send no list for
#   five minutes, so that all live instances can register again. The first list after that is without the dead
#   one.
#
# The numbers are the defaults of the two. There are eight instances for a reason: with fewer than seven, one
# crash takes more than 15 % of the renewals, and the registry would let no lease expire (self-preservation).
# With eight, two crashes at once have the same effect.
#
# Try
#   stormglass run models/discovery_lease_vs_gossip.yaml --set services.catalogue.discovery=static
#   stormglass run models/discovery_lease_vs_gossip.yaml --set services.catalogue.instances=6    # self-preservation
#   stormglass run models/discovery_lease_vs_gossip.yaml --set services.catalogue.discovery.lease.heartbeat=5s --set services.catalogue.discovery.lease.expiry=15s --set services.catalogue.discovery.lease.eviction=5s --set services.catalogue.discovery.lease.refresh=5s --set services.catalogue.discovery.lease.response_cache=5s
#   stormglass run models/discovery_lease_vs_gossip.yaml --set 'services.catalogue.discovery={health_check: {interval: 10s, timeout: 1s}}'
name: discovery-lease-vs-gossip
run: {duration: 40m, warmup: 1m, seed: 3}
slo: {availability: 99.9%}

zones: {a: {nodes: 8}}

network: {within_zone: {latency: {lognormal: {p50: 200us, p99: 1ms}}}}

policies:
  browser: [{timeout: 2s}]
  once_more:
    - retry: {attempts: 2, backoff: 10ms}
    - timeout: 250ms

services:
  registry: {instances: 2, endpoints: {status: []}}
  front:
    instances: 4
    workers: 64
    threading: async
    endpoints:
      page:
        - parallel:
            - [{call: catalogue.find, policy: once_more}]
            - [{call: recommend.pick, policy: once_more}]
  catalogue:
    instances: 8
    workers: 8
    discovery: {lease: {registry: registry}}
    endpoint_kinds: {find: read}
    endpoints: {find: [{compute: {exponential: {mean: 5ms}}}]}
  recommend:
    instances: 8
    workers: 8
    discovery: {gossip: {}}
    endpoint_kinds: {pick: read}
    endpoints: {pick: [{compute: {exponential: {mean: 5ms}}}]}

workloads:
  readers: {target: front.page, policy: browser, arrivals: {poisson: {rate: 20/s}}}

faults:
  - {at: 10m, for: 10m, crash: {node: a-8}}
  - {at: 25m, for: 2m, crash: {service: registry}}
  - {at: 26m, for: 9m, crash: {node: a-7}}
