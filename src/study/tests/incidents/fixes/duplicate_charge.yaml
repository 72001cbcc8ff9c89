# Each redelivery charges again. Skipping the failed call would hide that, and leave the order unconfirmed.
run: {duration: 30s}
stores: {ledger: {owner: billing}}
services:
  shop: {endpoints: {buy: [publish: charges]}}
  billing: {endpoints: {charge: [compute: 1ms, write: ledger.rows, call: mail.send]}}
  mail: {endpoints: {send: [fail: 20%]}}
queues: {charges: {consumer: billing.charge}}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 10/s}}}}
orders: {workload: users, effects: [ledger.rows]}

#> advice
#= fixes[0].ids == ['set:once'] && fixes[0].holds && !contains(fixes[].ids[], 'fallback')

#> fixes set:once
#+ services.billing.external=true
#= fixes[0].holds
