# Callers learn of a stop within 4 s, and instances go on serving for 5 s.
run: {duration: 90s, warmup: 5s}
slo: {availability: 99.9%}
policies: {client: [{timeout: 2s}]}
services:
  api:
    instances: 3
    workers: 8
    startup: 5s
    discovery: {kubernetes: {propagation: {uniform: {low: 1s, high: 4s}}}}
    shutdown: {pre_stop: 5s}
    endpoints: {get: [{compute: 10ms}]}
workloads: {users: {target: api.get, policy: client, arrivals: {poisson: {rate: 30/s}}}}
