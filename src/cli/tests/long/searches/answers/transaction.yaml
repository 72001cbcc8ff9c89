# Two workers of 50 ms let `db` serve 40 req/s. The workers of `shop` only wait for it.
run: {duration: 30s}
slo: {latency: {p99: 1s}}
services:
  shop: {instances: 2, workers: 4, endpoints: {buy: [transaction: {preset: postgres, participants: [db.put]}]}}
  db: {workers: 2, stateful: true, endpoints: {put: [compute: {exponential: {mean: 50ms}}]}}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 20/s}}}}
