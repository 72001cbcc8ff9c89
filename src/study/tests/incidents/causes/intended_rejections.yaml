# The rate limit always rejects two hunters in three. Without its service, all reach the database.
run: {duration: 60s}
slo: {workloads: {shoppers: {availability: 99%}}}
policies: {client: [{timeout: 1s}], rule: [{fallback: {on: [unavailable], degraded: false, call: app.nothing}}]}
services:
  app: {workers: 500, endpoints: {coupon: [{call: tokens.get, policy: rule}, {call: db.claim}], cart: [{call: db.read}], nothing: []}}
  tokens: {admission: {rate_limit: {token_bucket: {rate: 10/s, burst: 5}}}, endpoints: {get: []}}
  db: {stateful: true, workers: 1, endpoints: {claim: [{compute: 50ms}], read: [{compute: 5ms}]}}
workloads:
  hunters: {target: app.coupon, policy: client, arrivals: {poisson: {rate: 30/s}}}
  shoppers: {target: app.cart, policy: client, arrivals: {poisson: {rate: 5/s}}}
faults: [{at: 20s, for: 10s, crash: {service: tokens}}]

#> diagnose
#= length(diagnosis.incidents) == `1` && diagnosis.incidents[0].span_s[0] >= `20`
#= diagnosis.incidents[0].triggers[?confirmed].path == ['faults.0']
#= diagnosis.incidents[0].root_causes[0].at == 'db'
