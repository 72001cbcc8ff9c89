run: {duration: 40s}
slo: {workloads: {shoppers: {availability: 99%}}}
policies: {client: [{timeout: 1s}], rule: [{rate_limit: {token_bucket: {rate: 1000/s, burst: 5}}}]}
services:
  app: {workers: 500, endpoints: {coupon: [{call: db.claim, policy: rule}], cart: [{call: db.read}]}}
  db: {stateful: true, workers: 2, endpoints: {claim: [{compute: 50ms}], read: [{compute: 5ms}]}}
workloads:
  hunters: {target: app.coupon, policy: client, arrivals: {poisson: {rate: 60/s}}}
  shoppers: {target: app.cart, policy: client, arrivals: {poisson: {rate: 20/s}}}
scenarios:
  more load: {set: {run.load: 1.5x}}
  less load: {set: {run.load: 0.9x}}
  bigger db: {set: {services.db.workers: 4}}
  limit: {set: {policies.rule.rate_limit.token_bucket.rate: 20/s}}
