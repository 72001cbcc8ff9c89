# The timeout of a saga's step is below its mean time. Two attempts of 120 ms fail with a probability of e^-6, or 0.25 %.
run: {duration: 30s}
slo: {availability: 99%}
policies:
  step: [retry: {attempts: 2}, circuit_breaker: {window: {count: 10}, open_for: 10s}, timeout: 30ms]
services:
  shop: {workers: 50, endpoints: {buy: [transaction: {protocol: saga, participants: [{work: bank.charge, policy: step}]}]}}
  bank: {workers: 20, endpoints: {charge: [compute: {exponential: {mean: 40ms}}]}}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 20/s}}}}

#> advice
#= fixes[0].ids == ['raise:timeout']
