run: {duration: 60s, warmup: 5s}
slo: {availability: 99%}
policies: {client: [{timeout: 2s}]}
services:
  erp:
    workers: 100
    pools: {db: {size: 4}}
    endpoints:
      save: [{hold: db, steps: [{call: db.q}, {hold: db, steps: [{call: db.q}]}]}]
  db: {workers: 50, endpoints: {q: [{compute: {exponential: {mean: 30ms}}}]}}
workloads: {clerks: {target: erp.save, policy: client, arrivals: {poisson: {rate: 20/s}}}}
