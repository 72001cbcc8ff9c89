# An autoscaler that follows the CPU removes instances just when more of them are needed. Each request computes for
# 20 ms, then waits 50 ms for a tax service, and holds a thread all the time. From 5 m on, the tax service takes 2 s.
#
# What it shows: 100 requests a second now need 202 threads, and there are 64. Two thirds of the requests are refused.
# But threads that wait use no CPU: the utilization falls from 50 % to 16 %. So after five minutes of stabilization the
# autoscaler removes two of the four instances, with their threads, and five requests in six are refused until the tax
# service has recovered.
#
# The autoscaler needs a metric that rises while requests wait, beside the CPU. With `queue_length` it adds
# instances until there are enough threads: most requests of the run succeed, instead of half of them. It is
# better not to wait: with a timeout of 200 ms and a fallback, the four instances are enough.
#
# The numbers: 100/s × 20 ms keep 2 of 4 cores busy, which is the target. 64 threads ÷ 2.02 s are 32 requests a second,
# which keep 0.63 cores busy: at the target that needs 1.3 instances, rounded up to 2.
#
# Try
#   stormglass run models/shrinking_autoscaler.yaml --set 'services.api.autoscale={min: 2, max: 16, metrics: [{utilization: 50%}, {queue_length: 4}]}'
#   stormglass run models/shrinking_autoscaler.yaml --set 'policies.tax=[{fallback: {}}, {timeout: 200ms}]'
#   stormglass run models/shrinking_autoscaler.yaml --set 'services.api.autoscale.behavior={down: {select: disabled}}'
name: shrinking-autoscaler
run: {duration: 25m, warmup: 1m, seed: 1}
slo: {availability: 99%}

network: {within_zone: {latency: 300us}}

policies:
  browser: [{timeout: 5s}]
  tax: [{timeout: 3s}]

services:
  api:
    instances: 4
    workers: 16
    scheduling: processor_sharing
    cores: 1
    queue: {capacity: 20}
    startup: 20s
    autoscale: {min: 2, max: 16, utilization: 50%}
    endpoint_kinds: {buy: write}
    endpoints:
      buy: [{compute: 20ms}, {call: tax.rate, policy: tax}]
  tax:
    external: true
    workers: 1000
    endpoint_kinds: {rate: read}
    endpoints: {rate: [{compute: 50ms}]}

workloads:
  shoppers: {target: api.buy, policy: browser, arrivals: {poisson: {rate: 100/s}}}

faults:
  - {at: 5m, for: 15m, slow: {service: tax, factor: 40}}
