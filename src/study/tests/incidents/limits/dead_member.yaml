name: restart-eager
run: {duration: 150s, warmup: 10s}
services:
  api: {threading: async, endpoints: {send: [{publish: orders}]}}
  worker: {instances: 3, endpoints: {handle: [{wait: 80ms}]}}
queues:
  orders: {preset: kafka, partitions: 6, consumer: worker.handle}
workloads:
  users: {target: api.send, keys: {count: 10000}, arrivals: {poisson: {rate: 15/s}}}
faults: [{at: 32.5s, for: 10s, crash: {instance: worker-1}}]
slo: {queues: {orders: {delay: {p99: 20s}}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'queues.orders.sharing.exclusive.session 45s high')
