# The orders of xa.yaml on 30 rows, with a second coordinator. Its log stalls for a second, and then it is killed.
name: xa_coordinator
run: {duration: 30s, warmup: 5s, seed: 1, replications: 100}
network: {within_zone: {latency: 100us}}
services:
  shop: &coordinator
    workers: 60
    endpoints:
      order:
        - transaction:
            preset: postgres
            participants:
              - {work: stock.reserve, keys: {count: 30}}
              - {work: pay.charge, keys: {count: 100000}}
            lock_timeout: 1500ms
            force: 600us
            recovery: {every: 1s, older_than: 15s}
  victim: *coordinator
  stock: {workers: 100, endpoints: {reserve: [{wait: {lognormal: {mean: 240ms, cv: 0.5}}}]}}
  pay: {workers: 100, endpoints: {charge: [{wait: {lognormal: {mean: 360ms, cv: 0.5}}}]}}
workloads:
  buyers: {target: shop.order, arrivals: {poisson: {rate: 4/s}}}
  others: {target: victim.order, arrivals: {poisson: {rate: 4/s}}}
faults:
  - {at: 9s, for: 1s, slow_disk: {service: victim, add: 2s}}
  - {at: 10s, crash: {service: victim}}
