# Each worker of `db` serves 20 req/s, and no SLO limits failures.
run: {duration: 30s}
slo: {latency: {p99: 1s}}
services:
  shop: {instances: 2, workers: 4, endpoints: {buy: [call: db.put]}}
  db: {workers: 2, stateful: true, endpoints: {put: [compute: {exponential: {mean: 50ms}}]}}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 33/s}}}}
