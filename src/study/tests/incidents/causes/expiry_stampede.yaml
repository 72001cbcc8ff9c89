# The only entry expires at 15 s, and every request loads it.
run: {duration: 2m, warmup: 2s}
slo: {availability: 99%}
policies: {client: [{timeout: 1s}]}
services:
  app: {workers: 8, threading: async, endpoints: {get: [{cache: {keys: {count: 1}, ttl: 15s, starts: full, miss: [{call: db.load}]}}, {call: db.lookup}]}}
  db: {stateful: true, workers: 200, cores: 1, endpoints: {load: [{compute: 200ms}], lookup: [{compute: 3ms}]}}
workloads:
  users: {target: app.get, policy: client, arrivals: {poisson: {rate: 40/s}}}

#> diagnose
#= diagnosis.incidents[0].span_s[0] == `15`
#~ cache misses of `app`
