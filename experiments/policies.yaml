# Five ways to call a slow payment provider from the checkout, for the same shoppers.
#
# `shipped` is what models/checkout.yaml has: two attempts, a breaker, a timeout. Each of the others changes
# one thing: no breaker; no second attempt; a timeout so short that it also ends slow but successful charges
# (`hasty`); or the order is accepted without payment, which is charged later.
#
# Only `charge later` meets the SLOs, and it leaves some of the orders to be charged afterwards. `hasty` has
# the lowest p99, but loses the most orders.
#
# Compare each with `shipped`, run by run: all see the same requests with the same demands.
# notebooks/policy_comparison.ipynb does that.
name: policies
model: ../models/checkout.yaml
set: {run.duration: 4m}                             # the slowdown from 2 m on, and time to recover
vary:
  policies.charge:
    shipped:
      - retry: {attempts: 2, backoff: 20ms, jitter: full, budget: {ratio: 20%}}
      - circuit_breaker: {window: {count: 100}, failure_rate: 50%, minimum_calls: 20, open_for: 5s, half_open_calls: 5}
      - timeout: 800ms
    no breaker:
      - retry: {attempts: 2, backoff: 20ms, jitter: full, budget: {ratio: 20%}}
      - timeout: 800ms
    no retry:
      - circuit_breaker: {window: {count: 100}, failure_rate: 50%, minimum_calls: 20, open_for: 5s, half_open_calls: 5}
      - timeout: 800ms
    hasty:
      - retry: {attempts: 2, backoff: 20ms, jitter: full, budget: {ratio: 20%}}
      - circuit_breaker: {window: {count: 100}, failure_rate: 50%, minimum_calls: 20, open_for: 5s, half_open_calls: 5}
      - timeout: 150ms
    charge later:
      - fallback: {}
      - timeout: 300ms
replications: 16
metrics:
  - shoppers.availability
  - shoppers.degraded
  - shoppers.latency.p50
  - shoppers.latency.p99
  - shoppers.throughput
  - calls.order->payment.charge.amplification
  - services.payment.wasted
  - services.payment.utilization
