# A config change sets the catalogue's workers from sixteen to one: a value meant for another setting.
# Instances poll the configuration centre every twenty seconds, each at its own moment, so for a while some
# have the new value and some the old one. A rollback is automatic.
#
# What it shows: the instances that already have the new value become slow, and their latency starts the
# rollback before all have it. The rollback spreads by the same polls. Faster polls spread the error faster,
# and its correction, too.
#
# With the option `canary`, only one instance gets the value, and the alarm keeps it from the others. That
# saves little beside an automatic rollback, as the polls are stages of a kind. While a person takes minutes
# to roll back, it saves most of the failures.
#
# The numbers are plausible, not measured.
#
# Try
#   stormglass compare models/bad_config.yaml --set 'config.pushes.0.rollback.mode={manual: {}}'
#   stormglass run models/bad_config.yaml --set config.propagation.poll.interval=5s
#   stormglass run models/bad_config.yaml --set 'config.propagation={watch: {latency: 100ms}}'
#   stormglass run models/bad_config.yaml --set 'config.pushes.0.rollback.mode={manual: {}}'
name: bad_config
run: {duration: 15m, warmup: 1m, seed: 3}
slo: {availability: 99.9%, latency: {p99: 500ms}}

policies:
  patient: [{timeout: 1s}]

services:
  web:
    instances: 2
    workers: 64
    threading: async
    endpoints:
      page:
        - compute: {exponential: {mean: 1ms}}
        - {call: catalogue.search, policy: patient}
  catalogue:
    instances: 4
    workers: 16
    queue: {capacity: 200}
    balancer: round_robin
    endpoint_kinds: {search: read}
    endpoints:
      search: [{compute: {lognormal: {p50: 20ms, p99: 100ms}}}]

workloads:
  visitors: {target: web.page, arrivals: {poisson: {rate: 200/s}}}

config:
  propagation: {poll: {interval: 20s}}
  pushes:
    - at: 4m
      set: {services.catalogue.workers: 1}
      rollback:
        mode: automatic
        detect: {latency: {p90: 400ms}, over: 20s}
        verify: {for: 10s, interval: 1s}

decisions:
  rollout:
    question: Should a config change go to a canary first?
    today: all at once
    options:
      canary: {config.pushes.0.strategy: {canary: {share: 25%, for: 2m}}}
