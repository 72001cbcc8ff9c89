# Eight JVMs serve 240 requests a second, at 38 % of what they can do. Then all of them are replaced by new
# ones, within 40 s. A new one is ready after 20 s, but its code is cold: it works five times as slowly at first, and
# needs two minutes to reach its full speed.
#
# What it shows: ready is not warm. The rolling update is over after 40 s, and nothing but cold instances is
# left. They cannot keep up with the load, so their queues grow. Callers give up after 2 s, the JVMs serve
# these requests all the same, and one request in ten of the whole run fails.
#
# Neither remedy is enough alone. A balancer with a slow start spares new instances, but only where old ones
# are left to do the work. One instance at a time, each 90 s after the one before, leaves enough warm ones,
# but each new one gets its eighth of the requests at once, which is too much for it. Both together meet the
# SLOs, but the update then takes much longer.
#
# The numbers are plausible, not measured.
#
# Try
#   stormglass run models/cold_jvms.yaml --set services.api.warm_up.slow=1
#       # as if the code were warm when an instance becomes ready
#   stormglass run models/cold_jvms.yaml --set 'services.api.balancer={round_robin: {}, slow_start: 2m}'
#   stormglass run models/cold_jvms.yaml --set 'deployments.0.strategy.rolling={max_surge: 1, max_unavailable: 0, min_ready: 90s}'
#   stormglass run models/cold_jvms.yaml --set 'services.api.balancer={round_robin: {}, slow_start: 2m}' \
#     --set 'deployments.0.strategy.rolling={max_surge: 1, max_unavailable: 0, min_ready: 90s}'
#       # meets both SLOs
name: cold_jvms
run: {duration: 20m, warmup: 1m, seed: 4}
slo: {availability: 99.9%, latency: {p99: 1s}}

policies:
  client: [timeout: 2s]

services:
  api:
    instances: 8
    workers: 4
    balancer: round_robin
    startup: 20s
    warm_up: {for: 2m, slow: 5}
    discovery: kubernetes
    shutdown: {pre_stop: 3s}
    endpoint_kinds: {get: read}
    endpoints: {get: [{compute: {lognormal: {p50: 40ms, p99: 200ms}}}]}

workloads:
  users: {target: api.get, policy: client, arrivals: {poisson: {rate: 240/s}}}

deployments:
  - {service: api, at: 2m, strategy: {rolling: {max_surge: 25%, max_unavailable: 25%}}}
