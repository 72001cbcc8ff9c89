# How a bad version is rolled back (not at all, by a person, or automatically), for three ways to deploy it.
#
# Without a rollback, the faulty version goes on corrupting orders. Either kind of rollback repairs them
# all, and the difference is time: a person needs minutes to react, and payments are delayed for that much
# longer. The way to deploy matters little here, because the detector needs about as long with each.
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
