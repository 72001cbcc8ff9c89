run: {duration: 120s, warmup: 5s}
slo: {workloads: {users: {availability: 99%, latency: {p99: 1s}}}}
policies:
  client: [timeout: 5s]
services:
  api: {instances: 3, workers: 16, endpoints: {pay: [compute: {lognormal: {mean: 20ms, cv: 0.5}}, call: db.query]}}
  db:
    workers: 100
    pools: {payments: {size: 100}}
    endpoints:
      query: [{hold: payments, steps: [compute: {lognormal: {mean: 5ms, cv: 0.5}}]}]
      job_a: [{hold: payments, steps: [compute: 20s]}]
      job_b: [{hold: payments, exclusive: true, steps: [compute: 20ms]}]
workloads:
  users: {target: api.pay, policy: client, arrivals: {poisson: {rate: 40/s}}}
  analysts: {target: db.job_a, batch: {size: 1, at: 40s}}
  operators: {target: db.job_b, batch: {size: 1, at: 45s}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.db.endpoints.job_b.0.exclusive true high')
