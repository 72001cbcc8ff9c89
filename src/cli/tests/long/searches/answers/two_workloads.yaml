# `searching` needs `index`, and `ordering` needs the primary of `db`: 10 req/s of 130 ms on two cores.
run: {duration: 1m, warmup: 10s}
slo: {availability: 99.9%, latency: {p99: 2s}}
policies: {app: [{timeout: 3s}]}
x-pod: &pod {instances: 3, workers: 100, cores: 1, price: 10, balancer: round_robin, shutdown: {pre_stop: 5s}, discovery: {kubernetes: {}}}
services:
  search: {<<: *pod, autoscale: {min: 3, max: 8, utilization: 60%}, endpoints: {find: [{compute: 100ms}, {call: index.query}]}}
  index: {<<: *pod, stateful: true, endpoints: {query: [{compute: 55ms}]}}
  order: {<<: *pod, endpoints: {place: [{compute: 10ms}, {call: db.insert}]}}
  db:
    instances: 2
    workers: 100
    cores: 2
    price: 100
    replication: {protocol: standby, promotion: 30s}
    endpoints: {insert: [{compute: {exponential: {mean: 130ms}}}]}
workloads:
  searching: {target: search.find, policy: app, arrivals: {poisson: {rate: 30/s}}}
  ordering: {target: order.place, policy: app, arrivals: {poisson: {rate: 10/s}}}
