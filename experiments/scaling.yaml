# 200 cells, to measure the gain from a second thread: docs/performance.md.
name: scaling
model: ../models/mm1.yaml
set: {run.duration: 300s}
vary:
  workloads.customers.arrivals.poisson.rate: {from: 100/s, to: 900/s, steps: 200}
replications: 1
