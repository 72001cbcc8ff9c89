# The same slow callee behind no circuit breaker, and behind seven:
# three libraries' defaults, and two settings of our own, each with our breaker and with that of the crate `failsafe`.
#
# Only the two that open after five failures in a row meet the SLOs. How fast a breaker opens decides the p99
# of `bystanders`, which never need the callee: it is far higher with a time window, which must first fill
# with slow failures. How long it stays open decides the availability of `users`: it is lowest with
# Resilience4j, whose second minute mostly falls after the fault, and about the same with all other breakers.
#
# The last column is the share of the callee's work whose caller had already given up. plugins/README.md says where failsafe
# departs from its own settings.
name: which_breaker
model: ../models/which_breaker.yaml
vary:
  policies.guarded.circuit_breaker:
    no breaker: null
    Resilience4j: {preset: resilience4j}
    Polly: {preset: polly}
    Hystrix: {preset: hystrix}
    five in a row: {window: {consecutive: 5}, open_for: 5s, half_open_calls: 1}
    five in a row (failsafe): {window: {consecutive: 5}, open_for: 5s, implementation: failsafe}
    10 s window: {window: {time: 10s}, minimum_calls: 20, open_for: 5s, half_open_calls: 1}
    10 s window (failsafe): {window: {time: 10s}, minimum_calls: 20, open_for: 5s, implementation: failsafe}
sampling: grid
replications: {min: 8, max: 8}
metrics:
  - users.availability
  - bystanders.latency.p99
  - services.callee.wasted
figure:
  labels:
    users.availability: users available
    bystanders.latency.p99: bystanders p99
    services.callee.wasted: callers gone
