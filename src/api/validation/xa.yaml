# SQLAlchemy 2.1.10's `Session(twophase=True)` on two servers of PostgreSQL 15.18. An order locks a row of the stock, and
# then an account. A job ends prepared transactions after 15 s. `force` is from pg_test_fsync.
name: xa
run: {duration: 95s, warmup: 5s, seed: 1, replications: 40}
network: {within_zone: {latency: 100us}}
services:
  shop:
    workers: 60
    endpoints:
      order:
        - transaction:
            preset: postgres
            participants:
              - {work: stock.reserve, keys: {count: 100000}}
              - {work: pay.charge, keys: {count: 100000}}
            lock_timeout: 1500ms
            force: 600us
            recovery: {every: 1s, older_than: 15s}
  stock: {workers: 100, endpoints: {reserve: [{wait: {lognormal: {mean: 240ms, cv: 0.5}}}]}}
  pay: {workers: 100, endpoints: {charge: [{wait: {lognormal: {mean: 360ms, cv: 0.5}}}]}}
workloads:
  buyers: {target: shop.order, arrivals: {poisson: {rate: 5/s}}}
