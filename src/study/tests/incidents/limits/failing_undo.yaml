services:
  shop: {workers: 99, endpoints: {buy: [{transaction: {protocol: saga, undo_attempts: 1, participants: [{work: stock.take, undo: stock.free}, {work: stock.pay, undo: stock.take}]}}]}}
  stock: {endpoints: {take: [], free: [{fail: 50%}], pay: [{fail: 10%}]}}
slo: {availability: 80%}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 10/s}}}}

# Half of the sagas that abort give their undo up.
#> advice
#= diagnosis.incidents[?symptom == 'stuck'] | [0].limits[0].key == 'transaction.undo_attempts'
