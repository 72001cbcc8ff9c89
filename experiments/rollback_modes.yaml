# How a bad version is rolled back (not at all, by a person, or automatically), for three ways to deploy it.
#
# Without a rollback, about 3,100 to 3,300 orders end corrupt. Either kind of rollback repairs them all, and the difference is
# time: 45 s automatically, and 5 to 6 minutes with a person, who needs over 3 minutes to react. The p99 delay of payments
# grows with it, from 37 s to about 5 minutes. The way to deploy matters little here: the detector needs about 11 s with each.
name: rollback_modes
model: ../models/order_rollback.yaml
vary:
  deployments.0.rollback.mode:
    - none
    - automatic
    - {manual: {notice: {lognormal: {p50: 3m, p99: 6m}}, per_step: {lognormal: {p50: 20s, p99: 1m}}}}
  deployments.0.strategy:
    - all_at_once
    - {rolling: {batch: 1, pause: 30s}}
    - {canary: {share: 10%, for: 1m}}
sampling: grid
replications: {min: 8, max: 8}
metrics:
  - orders.corrupt
  - queues.payments.time.p99
  - deployments.payment.1.detect
  - deployments.payment.1.react
  - deployments.payment.1.total
figure:
  labels:
    orders.corrupt: corrupt orders
    queues.payments.time.p99: payment delay p99
    deployments.payment.1.detect: time to detect
    deployments.payment.1.react: time to react
    deployments.payment.1.total: total time
