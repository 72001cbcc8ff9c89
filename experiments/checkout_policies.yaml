# Which timeouts, retries and queue carry the checkout best through its two faults? There are 2,000 settings; `tune`
# tries 60 of them.
#
# The run is cut to half a minute, and a fault is active for almost half of it, so its availability SLO is
# lower than the model's. The p99 of 600 ms stays: it decides how much waiting and retrying is allowed.
#
# The first command below raises availability and meets the SLOs, with no queue at payment and a breaker
# that stays open for only 100 ms.
#
# Try
#   stormglass tune experiments/checkout_policies.yaml --maximize shoppers.availability
#   stormglass tune experiments/checkout_policies.yaml --maximize shoppers.availability --minimize shoppers.latency.p99
#   stormglass tune experiments/checkout_policies.yaml --maximize shoppers.availability --set slo.availability=99%
#       # nothing meets that; it names the nearest setting
name: checkout-policies
model: ../models/checkout.yaml
set:
  run.duration: 32s
  run.warmup: 2s
  faults.0.at: 5s
  faults.0.for: 8s
  faults.1.at: 22s
  faults.1.for: 6s
  slo.availability: 80%
vary:
  policies.charge.timeout: [100ms, 200ms, 400ms, 800ms, 1600ms]
  policies.charge.retry.attempts: [1, 2]
  policies.charge.circuit_breaker.open_for: [100ms, 300ms, 1s, 5s, 15s]
  services.payment.queue.capacity: [0, 2, 4, 16, 64]
  policies.interactive.retry.attempts: [1, 2, 3, 4]
  policies.reserve.retry.attempts: [1, 3]
replications: 8
metrics: [shoppers.availability, shoppers.latency.p99]
