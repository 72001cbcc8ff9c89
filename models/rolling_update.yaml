# A shop behind a load balancer gets a new version while 400 requests a second arrive: a rolling update that starts
# new instances beside the old ones. How long must an old instance go on serving after it was told to stop?
#
# What it shows: longer than the slowest caller needs to learn of it. Kubernetes tells an instance to stop, and
# at the same time tells the ten load balancers to drop it from their endpoints. They act on that after 100 ms
# to 2 s, and until then send requests to an instance that refuses them. Without a pre-stop delay, requests
# fail in each of the restarts. With 1 s fewer do, and with more than 2 s none. More instances that are ready
# do not help, and neither does a longer `grace`: it only completes requests that were accepted before.
#
# The numbers are plausible, not measured.
#
# Try
#   stormglass run models/rolling_update.yaml --set services.shop.shutdown.pre_stop=1s
#   stormglass run models/rolling_update.yaml --set services.shop.shutdown.pre_stop=2100ms    # meets both SLOs
#   stormglass run models/rolling_update.yaml --set 'services.shop.discovery={health_check: {}}'
#   stormglass run models/rolling_update.yaml --set 'deployments.0.strategy.rolling={batch: 2}'
name: rolling_update
run: {duration: 5m, warmup: 30s, seed: 3}
slo: {availability: 99.99%, latency: {p99: 100ms}}

network: {within_zone: {latency: {lognormal: {p50: 200us, p99: 1ms}}}}

services:
  balancer:
    instances: 10
    workers: 1000
    threading: async
    endpoints: {forward: [{compute: 200us}, {call: shop.page}]}
  shop:
    instances: 8
    workers: 3
    balancer: round_robin
    startup: {uniform: {low: 8s, high: 15s}}
    discovery:
      kubernetes:
        propagation: {uniform: {low: 100ms, high: 2s}}
        readiness: {interval: 5s, failures: 3, endpoint: ready}
    shutdown: {pre_stop: 0s, grace: 30s}
    endpoint_kinds: {page: read}
    endpoints:
      page: [{compute: {lognormal: {p50: 15ms, p99: 60ms}}}]
      ready: []

workloads:
  shoppers: {target: balancer.forward, arrivals: {poisson: {rate: 400/s}}}

deployments:
  - {service: shop, at: 1m, strategy: {rolling: {max_surge: 25%, max_unavailable: 0}}}
