# The order of models/two_phase_commit.yaml as a saga: the stock is taken, then the card is charged; when that
# fails, the stock is given back. At 2 m the instance that runs half of the sagas crashes for a minute.
# At 4 m, inventory-1 crashes for 10 s. Meanwhile the shop's pages keep reading the stock (`window`).
#
# What it shows: no participant waits for a decision, and a key is locked only during the work on it, so the
# crash aborts hardly any other order. The price is isolation. An item counts as taken once its step is done,
# though it may still be given back: a request that reads or sells it in between acts on data that may be
# undone (`anomalies`). order-1 undoes the sagas that it had begun only when it is back: for a minute,
# inventory and payment show half-done orders.
#
# The numbers are plausible, not measured: there are 20 000 items, some much more popular than others; a card
# is charged in 20 ms, one in a hundred takes 120 ms; one in fifty is declined; a write to the log takes
# 2 ms. Requests to a dead instance fail at once and are retried; within three attempts, most reach the other
# one. Nothing retries the calls to inventory-1, so its short crash fails more requests than that of order-1.
#
# Try
#   stormglass run models/saga.yaml --set services.order.endpoints.create.1.transaction.protocol=tcc
#       # reserved items stay locked; what a crashed coordinator has reserved expires after 10 s
#   stormglass run models/saga.yaml --set services.order.endpoints.create.1.transaction.protocol=two_phase_commit
#   stormglass sweep experiments/transactions.yaml      # these and `xa`, side by side
#   stormglass run models/saga.yaml --set services.order.endpoints.create.1.transaction.keys.zipf=0
#       # with all items equally popular, hardly any request reads a half-done order
name: saga
run: {duration: 5m, warmup: 30s, seed: 7, replications: 5}
slo: {availability: 95%, latency: {p99: 300ms}}

zones: {a: {nodes: 2}, b: {nodes: 2}}

network:
  within_zone:   {latency: {lognormal: {p50: 200us, p99: 1ms}}}
  between_zones: {latency: {lognormal: {p50: 800us, p99: 3ms}}, loss: 0.01%}

policies:
  shop:
    - retry: {attempts: 3, backoff: 20ms, jitter: full, retry_on: [unavailable]}
    - timeout: 3s

stores: {shelves: {owner: inventory}}

services:
  order:
    instances: 2
    workers: 64
    balancer: round_robin
    endpoints:
      create:
        - compute: {lognormal: {p50: 2ms, p99: 15ms}}
        - transaction:
            protocol: saga
            participants:
              - {work: inventory.reserve, undo: inventory.release}
              - {work: payment.charge, undo: payment.refund, confirm: payment.capture}
            prepare_timeout: 1s
            retry_interval: 200ms
            force: {exponential: {mean: 2ms}}
            keys: {count: 20000, zipf: 0.9}
  inventory:
    instances: 2
    workers: 8
    endpoint_kinds: {reserve: write, release: idempotent_write}
    endpoints:
      reserve: [{compute: {exponential: {mean: 3ms}}}]
      release: [{compute: {exponential: {mean: 3ms}}}]
      look:    [{compute: {exponential: {mean: 500us}}}, {read: shelves.item}]
  payment:
    instances: 2
    workers: 16
    endpoint_kinds: {charge: write, refund: idempotent_write, capture: idempotent_write}
    endpoints:
      charge:  [{compute: {lognormal: {p50: 20ms, p99: 120ms}}}, {fail: 2%}]
      refund:  [{compute: {lognormal: {p50: 20ms, p99: 120ms}}}]
      capture: [{compute: {exponential: {mean: 5ms}}}]

workloads:
  shoppers: {target: order.create, policy: shop, arrivals: {poisson: {rate: 100/s}}}
  window:   {target: inventory.look, keys: {count: 20000, zipf: 0.9}, arrivals: {poisson: {rate: 400/s}}}

faults:
  - {at: 2m, for: 60s, crash: {instance: order-1}}
  - {at: 4m, for: 10s, crash: {instance: inventory-1}}
