# Where does the database of models/metastable.yaml recover from its pause? Load × attempts × queue discipline.
#
# With `fifo`, the database keeps serving requests whose callers have given up. It recovers only while load ×
# attempts stays below its capacity of 300 req/s: that is 150 req/s with two attempts, and 100 req/s with three.
# With `lifo` it serves fresh requests first, and with `codel` it drops stale ones. Both recover at every load.
#
# The rows with `fifo` come last. recovery.png shows the whole table as a map.
name: recovery
model: ../models/metastable.yaml
set:
  run.duration: 3m
  faults.0.at: 20s
  # The pause itself fails 5.6 % of the requests of such a short run.
  slo: {availability: 90%}
vary:
  workloads.users.arrivals.poisson.rate: {from: 40/s, to: 240/s, steps: 6}
  policies.client.retry.attempts: [1, 2, 3]
  services.db.queue.discipline: [fifo, lifo, codel]
replications: 4
metrics: [users.time_to_recover]
figure:
  x: workloads.users.arrivals.poisson.rate
  lines: policies.client.retry.attempts
  panels: services.db.queue.discipline
  labels: {users.time_to_recover: time to recover}
