# Only the new version uses the policy for a write.
run: {duration: 30s}
slo: {availability: 99%}
policies: {pay: [timeout: 1s]}
services:
  shop: {instances: 2, workers: 50, endpoints: {buy: [{call: bank.quote, policy: pay}]}}
  bank:
    workers: 20
    endpoint_kinds: {quote: read, charge: write}
    endpoints: {quote: [compute: 5ms], charge: [compute: 20ms, fail: 5%]}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 30/s}}}}
deployments:
  - service: shop
    at: 2s
    strategy: {rolling: {max_surge: 1}}
    change: {set: {services.shop.endpoints.buy: [{call: bank.charge, policy: pay}]}}

#> fixes retry
#= cures == `[]`
#~ make `bank.charge` idempotent
