# PostgreSQL 15, lock_timeout 2 s: transactions update the same row, and work for 50 ms before they commit. From 20 s on
# another session keeps the row locked for 10 s.
name: postgres_lock
run: {duration: 60s, seed: 1, replications: 40}
services:
  app:
    workers: 100
    threading: async
    endpoints:
      update: [{transaction: {preset: postgres, participants: [db.update], keys: {count: 1}, lock_timeout: 2s}}]
      migrate: [{transaction: {preset: postgres, participants: [db.migrate], keys: {count: 1}, lock_timeout: 2s}}]
  db:
    workers: 100
    threading: async
    endpoints:
      update: [{wait: {lognormal: {mean: 50ms, cv: 0.7}}}]
      migrate: [{wait: 10s}]
workloads:
  clients: {target: app.update, arrivals: {poisson: {rate: 10/s}}}
  migration: {target: app.migrate, batch: {size: 1, at: 20s}}
