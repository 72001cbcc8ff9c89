# A container that uses 40 % of its CPU limit, and is slow all the same. A report is computed by eight threads for 10 ms
# each, ten times a second: 0.8 cores on average, with a limit of 2. But Linux enforces the limit in periods of 100 ms.
# Two reports use 160 of the 200 ms of core time that one period allows; when a third comes, all threads stand still
# until the next.
#
# What it shows: most reports take 10 ms, as without a limit, but the p99 is 90 ms. Utilization does not
# explain it. The periods in which the limit was reached do: `quota.throttled` here,
# `container_cpu_cfs_throttled_periods_total` in Kubernetes. With a limit of 4 cores the slow tail is gone.
# A shorter period does not help: the wait is then spread over most reports. The numbers are made up.
#
# Try
#   stormglass run models/cpu_limits.yaml --set services.reports.cores=4
#   stormglass run models/cpu_limits.yaml --set services.reports.quota.period=10ms
name: cpu-limits
run: {duration: 10m, warmup: 10s, seed: 1}
slo: {latency: {p50: 30ms, p99: 50ms}}

services:
  reports:
    workers: 100
    threading: async
    cores: 2
    quota: {period: 100ms, node_cores: 32}
    stateful: false
    endpoint_kinds: {render: read}
    endpoints:
      render:
        - parallel:
            - &thread [{compute: 10ms}]
            - *thread
            - *thread
            - *thread
            - *thread
            - *thread
            - *thread
            - *thread

workloads:
  readers:
    target: reports.render
    arrivals: {poisson: {rate: 10/s}}
