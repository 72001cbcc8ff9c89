run: {duration: 240s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 1s}}
policies:
  client: [timeout: 5s]
services:
  app:
    instances: 3
    workers: 30
    startup: 6s
    discovery: kubernetes
    endpoints: {page: [compute: {lognormal: {mean: 20ms, cv: 0.5}}, call: db.query, publish: events], handle: [compute: {lognormal: {mean: 30ms, cv: 0.5}}, call: db.query]}
  db: {stateful: true, workers: 30, endpoints: {query: [compute: {lognormal: {mean: 5ms, cv: 0.5}}]}}
queues: {events: {consumer: app.handle, ack_timeout: 10s, redelivery: 5s, poison: 0.08%, poison_crashes: true}}
workloads:
  users: {target: app.page, policy: client, arrivals: {poisson: {rate: 25/s}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'queues.events.poison_crashes true high')
