# PostgreSQL 15: each transaction updates one of ten rows, and works for 200 ms before it commits. lock_timeout is 2 s.
name: postgres
run: {duration: 60s, warmup: 5s, seed: 1, replications: 40}
services:
  app:
    workers: 100
    threading: async
    endpoints:
      update: [{transaction: {preset: postgres, participants: [db.update], keys: {count: 10}, lock_timeout: 2s}}]
  db:
    workers: 100
    threading: async
    endpoints: {update: [{wait: {lognormal: {mean: 200ms, cv: 0.7}}}]}
workloads:
  clients: {target: app.update, arrivals: {poisson: {rate: 20/s}}}
