# Seata's client 2.2.0 in AT mode, with its server 1.4.2 and PostgreSQL 15. A global transaction updates one hot row with
# autocommit, and then works for 150 ms. With `on_conflict: race` and no `lock_timeout`, the update is inside a local transaction.
name: seata
run: {duration: 60s, warmup: 0s, seed: 1, replications: 20}
services:
  orders:
    workers: 500
    endpoints:
      create:
        - transaction:
            protocol: xa
            participants: [{work: stock.take, keys: {count: 1}}, pay.charge]
            lock_timeout: 300ms
            prepare_timeout: 60s
  stock: {workers: 200, endpoints: {take: [{compute: 5ms}]}}
  pay: {workers: 200, endpoints: {charge: [{wait: 150ms}]}}
workloads:
  users: {target: orders.create, arrivals: {poisson: {rate: 4/s}}}
