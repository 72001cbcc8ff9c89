# Where does the database of models/metastable.yaml recover from its pause? Load × attempts × queue discipline.
#
# With `fifo`, the database keeps serving requests whose callers have given up. It recovers only while load × attempts stays
# below its capacity of 300/s. With `lifo` it serves fresh requests first, and with `codel` it drops stale ones.
# Look at recovery.png for the map, and at lines.png for the goodput.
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
metrics: [users.goodput, users.time_to_recover, cascade.amplification]
