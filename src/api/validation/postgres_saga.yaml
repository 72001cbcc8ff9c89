# benches/servers/postgres_saga.py: a saga over three servers of PostgreSQL 15.18, with the retries of tenacity. Shipping
# and then payment are stopped. The real compensations back off from 0.5 to 4 s, which a model cannot say.
name: postgres_saga
run: {duration: 150s, warmup: 10s, seed: 1, replications: 40}
network: {within_zone: {latency: 100us}}
policies:
  step:
    - retry: {attempts: 3, backoff: {exponential: {initial: 500ms}}, retry_on: [unavailable, conflict]}
services:
  shop:
    workers: 1000
    endpoints:
      order:
        - transaction:
            preset: postgres
            protocol: saga
            participants:
              - {work: stock.reserve, undo: stock.release, keys: {count: 4}, policy: step}
              - {work: payment.charge, undo: payment.refund, keys: {count: 10000}, policy: step}
              - {work: shipping.book, keys: {count: 10000}, policy: step}
            lock_timeout: 1s
            retry_interval: 2s
  stock:
    workers: 40
    endpoints:
      reserve: [{wait: {lognormal: {mean: 250ms, cv: 0.4}}}]
      release: [{wait: {lognormal: {mean: 200ms, cv: 0.4}}}]
  payment:
    workers: 40
    endpoints:
      charge: [{wait: {lognormal: {mean: 400ms, cv: 0.4}}}, {fail: 10%}]
      refund: [{wait: {lognormal: {mean: 300ms, cv: 0.4}}}]
  shipping:
    workers: 40
    endpoints:
      book: [{wait: {lognormal: {mean: 300ms, cv: 0.4}}}, {fail: 5%}]
workloads:
  buyers: {target: shop.order, arrivals: {poisson: {rate: 4/s}}}
faults:
  - {at: 50s, for: 25s, crash: {service: shipping}}
  - {at: 70s, for: 12s, crash: {service: payment}}
