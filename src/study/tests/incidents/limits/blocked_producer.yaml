run: {duration: 180s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 1s}}
policies:
  client: [timeout: 5s]
services:
  intake: {instances: 2, workers: 10, endpoints: {post: [compute: {lognormal: {mean: 4ms, cv: 0.5}}, publish: points, publish: checks]}}
  writer: {instances: 2, workers: 8, endpoints: {store: [compute: {lognormal: {mean: 3ms, cv: 0.5}}, call: cassandra.put]}}
  alerter: {instances: 2, workers: 4, endpoints: {check: [compute: {lognormal: {mean: 10ms, cv: 0.5}}]}}
  cassandra: {instances: 3, stateful: true, workers: 16, endpoints: {put: [compute: {lognormal: {mean: 8ms, cv: 0.5}}]}}
queues:
  points: {consumer: writer.store, capacity: 300, when_full: block, redelivery: 5s, producer: {timeout: 30s}}
  checks: {consumer: alerter.check}
faults: [{at: 40s, for: 60s, crash: {service: cassandra}}]
workloads:
  users: {target: intake.post, policy: client, arrivals: {poisson: {rate: 25/s}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'queues.points.capacity 300 low')
