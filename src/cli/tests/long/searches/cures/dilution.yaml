run: {duration: 30s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 800ms}}
policies: {client: [{timeout: 2s}]}
services:
  api: {instances: 2, workers: 8, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}, {call: db.get}]}}
  db: {instances: 2, workers: 8, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}
workloads: {users: {target: api.get, policy: client, arrivals: {poisson: {rate: 30/s}}}}
