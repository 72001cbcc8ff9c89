# benches/servers/postgres_two_phase.py: SQLAlchemy 2.1.10 on three servers of PostgreSQL 15.18, with hot rows at two of
# them and a statement_timeout of 2.5 s. A migration locks the ledger's table for 20 s.
name: postgres_two_phase
run: {duration: 170s, warmup: 10s, seed: 1, replications: 40}
network: {within_zone: {latency: 100us}}
services:
  shop:
    workers: 50
    endpoints:
      order:
        - transaction:
            preset: postgres
            participants:
              - {work: stock.reserve, keys: {count: 8}}
              - {work: payment.charge, keys: {count: 5}}
              - {work: ledger.post, keys: {count: 10000}}
            prepare_timeout: 2500ms
  stock: {workers: 50, endpoints: {reserve: [{wait: {lognormal: {mean: 200ms, cv: 0.4}}}]}}
  payment: {workers: 50, endpoints: {charge: [{wait: {lognormal: {mean: 350ms, cv: 0.4}}}, {fail: 12%}]}}
  ledger:
    workers: 51
    pools: {table: {size: 50}}
    endpoints:
      post: [{hold: table, steps: [{wait: {lognormal: {mean: 250ms, cv: 0.4}}}]}]
      migrate: [{hold: table, exclusive: true, steps: [{wait: 20s}]}]
workloads:
  buyers: {target: shop.order, arrivals: {poisson: {rate: 2.5/s}}}
  migration: {target: ledger.migrate, batch: {size: 1, at: 80s}}
