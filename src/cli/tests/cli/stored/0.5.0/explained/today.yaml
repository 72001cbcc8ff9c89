# This command compares the fixes as their table does:
#   stormglass compare today.yaml --scenario all
# If the model reads other files, copy this one beside it first.
name: tiny
run: {replications: 12, duration: 12s, warmup: 2s}
policies:
  call: [{timeout: 500ms}]
services:
  web: {instances: 2, workers: 4, endpoints: {page: [{compute: 10ms}, {call: db.get, policy: call}]}}
  db: {workers: 4, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}
workloads:
  users: {target: web.page, arrivals: {poisson: {rate: 60/s}}}
slo: {availability: 95%, latency: {p99: 400ms}}
scenarios: {trigger x2: {set: {"faults.0.for": 8s, "faults.0.slow.factor": 9, "run.duration": 15.6s, "run.warmup": 2s}}, load x1.5: {set: {"run.load": 1.5x}}, fix 1: {set: {"services.db.instances": 4, "services.web.instances": 6}}, fix 2: {set: {"services.web.workers": 8, "services.db.workers": 10}}}
faults: [{at: 4s, for: 4s, slow: {service: db, factor: 5}}]
