# An order is placed, stock is reserved, the card is charged, the order is confirmed; the last two steps go
# through queues. At 4 m a faulty version of payment is deployed: it fails a fifth of the charges, and books
# one in twenty of the others wrongly.
#
# What it shows: the steps of a rollback, and what happens to the orders.
# - The rolling update replaces one of three instances at a time. The detector watches only the new
#   instances, so it raises the alarm before the second one is replaced.
# - The rollback stops the queues, restores the ledger to its state before the change (which undoes all
#   charges made since, also the right ones), puts the old version of payment back, probes it, and replays
#   the charges.
# - Each replayed charge confirms its order again. No effect happens twice, thanks to `once`, the idempotency
#   key of a write.
# In the results, `orders` gives the final state of the orders, and `deployments` the time of each step.
#
# The numbers are plausible, not measured.
#
# Try
#   stormglass run models/order_rollback.yaml --set deployments.0.rollback.mode=none
#   stormglass run models/order_rollback.yaml --set deployments.0.rollback.replay=[]          # restored, not replayed
#   stormglass run models/order_rollback.yaml --set deployments.0.rollback.restore=[]         # replayed, not restored
#   stormglass run models/order_rollback.yaml --set services.order.endpoints.confirm.1.once=false
#   stormglass run models/order_rollback.yaml --set deployments.0.strategy=blue_green
#   stormglass run models/order_rollback.yaml --set 'deployments.0.rollback.mode={manual: {}}'
name: order_rollback
run: {duration: 15m, warmup: 1m, seed: 5}
slo: {availability: 99%, latency: {p99: 1s}}

network:
  within_zone: {latency: {lognormal: {p50: 200us, p99: 1ms}}}

policies:
  browser: [{timeout: 3s}]
  step:
    - retry: {attempts: 2, backoff: 20ms, jitter: full, retry_on: [unavailable, timeout], budget: {ratio: 20%}}
    - timeout: 800ms

stores:
  orders: {owner: order}
  stock: {owner: inventory}
  ledger: {owner: payment}

orders: {workload: shoppers, effects: [orders.placed, stock.reserved, ledger.charges, orders.confirmed]}

queues:
  payments: {consumer: payment.charge, ack_timeout: 30s, max_deliveries: 10}
  confirmations: {consumer: order.confirm, ack_timeout: 30s, max_deliveries: 5}

services:
  order:
    instances: 3
    workers: 64
    threading: async
    endpoints:
      create:
        - compute: {lognormal: {p50: 3ms, p99: 12ms}}
        - {call: inventory.reserve, policy: step}
        - write: orders.placed
        - publish: payments
      confirm: [{compute: {exponential: {mean: 2ms}}}, {write: orders.confirmed, once: true}]
  inventory:
    instances: 2
    workers: 8
    endpoints:
      reserve: [{compute: {exponential: {mean: 3ms}}}, {write: stock.reserved, once: true}]
  payment:
    instances: 3
    workers: 8
    startup: {uniform: {low: 8s, high: 12s}}
    endpoints:
      charge:
        - compute: {lognormal: {p50: 20ms, p99: 120ms}}
        - {write: ledger.charges, once: true}
        - publish: confirmations

workloads:
  shoppers: {target: order.create, policy: browser, keys: {count: 10000}, arrivals: {poisson: {rate: 100/s}}}

deployments:
  - service: payment
    at: 4m
    strategy: {rolling: {batch: 1, pause: 30s}}
    change: {errors: 20%, corrupt: 5%}
    rollback:
      mode: automatic
      detect: {error_rate: 5%, over: 30s}
      replay: [payments]
      restore: [ledger]
      restore_time: {lognormal: {p50: 10s, p99: 30s}}
      verify: {for: 10s, interval: 1s}
