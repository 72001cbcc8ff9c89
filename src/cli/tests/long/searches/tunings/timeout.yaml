# Timeout and attempts at the least extra load.
#
# Ask: meet both objectives with the fewest attempts per request (`calls.users->api.get.amplification`).
# Derivation: nothing queues. An attempt succeeds within the timeout T with q = 0.9 (1 - e^(-T/10ms)). With k attempts,
# availability = 1 - (1-q)^k and attempts per request = availability / q. The latency of a success is j T plus an
# exponential cut at T, with weight (1-q)^j. For k = 4:
#   T = 25 ms: 99.909 %, p99 62.4, 1.2094     35 ms: 99.974 %, 75.2, 1.1454
#       40 ms: 99.982 %, p99 83.2, 1.1316     45 ms: 99.985 %, 92.0 (missed), 1.1234
# k = 3 never reaches 99.9 %: 1 - 0.1^3 is its limit.
# ANSWER: T = 40 ms, k = 4, 1.1316 attempts per request. k = 5 and 6 cost 0.0002 more: report them as ties.
# Trap: latency counts successes only, so k = 1 has the best p99 and the least load, and loses a tenth.
name: tune-timeout
run: {duration: 5m, warmup: 2s}
slo: {availability: 99.9%, latency: {p99: 87ms}}
policies:
  client: [{retry: {attempts: 2}}, {timeout: 100ms}]
services:
  api:
    workers: 10000
    endpoints: {get: [{compute: {mixture: [{weight: 9, value: {exponential: {mean: 10ms}}}, {weight: 1, value: 1s}]}}]}
workloads:
  users: {target: api.get, policy: client, arrivals: {poisson: {rate: 300/s}}}
