run: {duration: 6m}
slo: {availability: 97.2%}
policies:
  fuse:
    - circuit_breaker: {window: {time: 2s, buckets: 1}, failure_rate: 25%, minimum_calls: 8, open_for: 12s, half_open_calls: 2}
    - timeout: 500ms
services:
  kiosk: {instances: 3, workers: 80, endpoints: {quote: [{call: fares.find, policy: fuse}]}}
  fares: {instances: 3, workers: 20, endpoints: {find: [{compute: 25ms}]}}
workloads:
  riders: {target: kiosk.quote, arrivals: {poisson: {rate: 27/s}}}
faults:
  - {mtbf: {uniform: {low: 25s, high: 41s}}, mttr: 800ms, latency: {from: kiosk, to: fares, add: 900ms}}

# A breaker that needs more calls than its window sees never opens, so that is no fix.
#> fixes raise:circuit_breaker.minimum_calls
#= fixes == `[]`

# The calls take 925 ms during each fault, and only fail because of the timeout.
#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'policies.fuse.timeout 500ms low')
#= fixes[0].holds
