# One order, four protocols: two-phase commit in parallel and as XA, a saga (steps that are compensated), and
# TCC (reservations that expire). One of two coordinators is down for a minute, and later one participant for 10 s.
#
# The saga commits the most orders, but gives up isolation for that: requests use data that may still be
# undone (an anomaly), and orders stay half done until their coordinator is back. Two-phase commit and XA
# have no anomalies, but participants stay in doubt, with their keys locked, until the crashed instance is
# back. TCC limits both times to the 10 s of a reservation, and has no anomalies here: the other instance of
# the crashed participant confirms its reservations in time. docs/model/data.md describes the protocols.
name: transactions
model: ../models/saga.yaml
# No protocol meets the model's availability SLO through both crashes, so it cannot choose between them.
set: {slo: null}
vary:
  services.order.endpoints.create.1.transaction.protocol: [two_phase_commit, xa, saga, tcc]
sampling: grid
replications: {min: 16, max: 16}
metrics:
  - transactions.order.create.commit_rate
  - transactions.order.create.in_doubt.max
  - transactions.order.create.anomalies
  - transactions.order.create.longest_half_done
figure:
  labels:
    transactions.order.create.commit_rate: committed of those begun
    transactions.order.create.in_doubt.max: longest in doubt
    transactions.order.create.anomalies: anomalies
    transactions.order.create.longest_half_done: longest half done
