# The same slow callee behind eight circuit breakers: none (it would open after a million failures in a row),
# three libraries' defaults, and two settings of our own, each with our breaker and with that of the crate `failsafe`.
#
# Only the two that open after five failures in a row meet the SLOs. How fast a breaker opens decides the p99 of `bystanders`,
# which never need the callee: 32 ms and 90 ms with those two, but 550 ms or more with a time window, which must first fill
# with slow failures. How long it stays open decides the availability of `users`: 55 % with Resilience4j, whose second minute
# mostly falls after the fault, and about 73 % with the other breakers.
#
# The last column is the share of the callee's work whose caller had already given up. plugins/README.md says where failsafe
# departs from its own settings.
name: which_breaker
model: ../models/which_breaker.yaml
vary:
  policies.guarded.circuit_breaker:
    - {window: {consecutive: 1000000}}
    - {preset: resilience4j}
    - {preset: polly}
    - {preset: hystrix}
    - {window: {consecutive: 5}, open_for: 5s, half_open_calls: 1}
    - {window: {consecutive: 5}, open_for: 5s, implementation: failsafe}
    - {window: {time: 10s}, minimum_calls: 20, open_for: 5s, half_open_calls: 1}
    - {window: {time: 10s}, minimum_calls: 20, open_for: 5s, implementation: failsafe}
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
