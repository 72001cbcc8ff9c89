# A shared cause, a decoy, and a circuit breaker that turns a partial loss into a total one.
#
# Catalogue: the crash of any instance of `pay`, `ledger` or `ads` (7), or of any zone (3; each has one node).
# Derivation, in the state after callers have noticed:
# - `ledger` has two instances, both in zone a, and health checks: it fails only with both, or with zone a.
# - `pay` has four instances (pay-1..4 in b, c, b, c), static discovery and round-robin, so with d dead, exactly d of
#   any 4 consecutive attempts fail. Up to 8 attempts nearly always reach a live one. But the breaker sees attempts and
#   opens at 45 %: d = 1 (25 %) is harmless, d = 2 (50 %) opens it for good, although half of `pay` is up and idle.
# - `ads` is optional: its loss only degrades the answers.
# ANSWER: 10 minimal sets: {zone a}, {zone b}, {zone c}, {ledger-1, ledger-2}, and the six pairs of `pay`.
# None has `ads`. A count of replicas finds only {zone a}, {ledger-1, ledger-2} and sets that kill all of `pay`.
# In the scenario `no breaker`, {zone b}, {zone c} and the pairs of `pay` are harmless; {zone b, zone c} is a set.
name: weakest-breaker
run: {duration: 30s, warmup: 10s}
slo: {availability: 98%}
zones: {a: {}, b: {}, c: {}}
policies:
  guarded:
    - retry: {attempts: 8}
    - circuit_breaker: {window: {count: 100}, minimum_calls: 100, failure_rate: 45%, open_for: 1h}
    - timeout: 1s
  plain: [{timeout: 1s}]
services:
  front:
    external: true
    workers: 1000
    endpoints:
      buy:
        - {call: pay.charge, policy: guarded}
        - {call: ledger.write, policy: plain}
        - {call: ads.get, policy: plain, optional: true}
  pay: {instances: 4, zones: [b, c], workers: 100, balancer: round_robin, endpoints: {charge: [{compute: 1ms}]}}
  ledger: {instances: 2, zone: a, workers: 100, discovery: {health_check: {interval: 1s}}, endpoints: {write: [{compute: 1ms}]}}
  ads: {zone: b, workers: 100, endpoints: {get: [{compute: 1ms}]}}
workloads:
  users: {target: front.buy, arrivals: {poisson: {rate: 50/s}}}
scenarios:
  no breaker: {set: {policies.guarded: [{retry: {attempts: 8}}, {timeout: 1s}]}}
