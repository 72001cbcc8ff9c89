name: tiny
run: {duration: 12s, warmup: 2s}
policies:
  call: [{timeout: 500ms}]
services:
  web: {instances: 2, workers: 4, endpoints: {page: [{compute: 10ms}, {call: db.get, policy: call}]}}
  db: {workers: 4, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}
workloads:
  users: {target: web.page, arrivals: {poisson: {rate: 60/s}}}
slo: {availability: 95%, latency: {p99: 400ms}}
