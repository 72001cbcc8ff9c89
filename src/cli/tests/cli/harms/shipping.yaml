# Orders are charged by a call with retries, and shipped through a queue.
run: {duration: 40s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 1s}, queues: {jobs: {delay: {p99: 30s}}}}
policies: {client: [{timeout: 3s}], inner: [{retry: {attempts: 3, backoff: 20ms}}, {timeout: 300ms}]}
stores: {ledger: {owner: pay}, parcels: {owner: ship}}
orders: {workload: buyers, effects: [ledger.charged, parcels.booked]}
queues: {jobs: {consumer: ship.book, redelivery: 1s}}
services:
  shop: {instances: 2, workers: 32, endpoints: {buy: [{call: pay.charge, policy: inner}, {publish: jobs}]}}
  pay: {instances: 2, workers: 16, endpoints: {charge: [{compute: {exponential: {mean: 20ms}}}, {write: ledger.charged, once: true}]}}
  ship: {instances: 2, workers: 8, endpoints: {book: [{call: carrier.label, policy: client}, {write: parcels.booked, once: true}]}}
  carrier: {external: true, workers: 100, endpoints: {label: [{wait: 50ms}]}}
workloads: {buyers: {target: shop.buy, policy: client, keys: {count: 100000}, arrivals: {poisson: {rate: 15/s}}}}
