run: {duration: 30s}
slo: {availability: 99.9%}
policies:
  send: [{timeout: 3s}, {retry: {attempts: 3, another: true}}]
services:
  shop: {workers: 200, endpoints: {order: [{call: broker.put, policy: send}]}}
  broker: {instances: 4, stateful: true, workers: 8, balancer: round_robin, endpoint_kinds: {put: idempotent_write}, endpoints: {put: [{compute: 2ms}]}}
workloads:
  buyers: {target: shop.order, arrivals: {poisson: {rate: 20/s}}}
faults: [{at: 5s, for: 15s, pause: {instance: broker-1}}]
