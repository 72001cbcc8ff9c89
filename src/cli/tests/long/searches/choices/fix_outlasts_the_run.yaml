run: {duration: 30s}
slo: {availability: 99%}
policies: {client: [{timeout: 1s}]}
services:
  app: {workers: 8, threading: async, endpoints: {get: [{cache: {keys: {count: 1}, ttl: 15s, starts: full, miss: [{call: db.load}]}}, {call: db.lookup}]}}
  db: {stateful: true, workers: 200, cores: 1, endpoints: {load: [{compute: 200ms}], lookup: [{compute: 3ms}]}}
workloads:
  users: {target: app.get, policy: client, arrivals: {poisson: {rate: 40/s}}}
