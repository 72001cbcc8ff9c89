# An order is one transaction: the stock is reserved and the card is charged, or neither. At 2 m the instance
# that coordinates half of the orders crashes for a minute.
#
# What it shows: two-phase commit blocks.
# - Without faults a participant is in doubt only briefly: while its vote and the decision are on their way
#   and the slower participant is still at work.
# - Transactions that order-1 had not decided when it crashed are aborted, but only order-1 can say so. For a
#   minute the participants that have voted keep their keys locked, and every other order for the same item or
#   card is aborted. Only the coordinator's return ends this: all participants are in doubt, so it does not
#   help that they ask each other (`cooperative`).
# - At 4 m inventory-1 crashes for three seconds, and the orders that need it fail. When it returns, it
#   finds its prepared transactions in its log and asks for the decisions, so no key stays locked.
#
# The numbers are plausible, not measured: there are 20 000 items, some much more popular than others; a
# card is charged in 20 ms, one in a hundred takes 120 ms; a write to the log takes 2 ms. Requests to a dead
# instance fail at once and are retried, until its health check fails. Even without faults, some orders find
# their item or card locked.
#
# Try
#   stormglass run models/two_phase_commit.yaml --set faults.0.for=5s
#   stormglass run models/two_phase_commit.yaml --set services.order.endpoints.create.1.transaction.on_conflict=wait
#       # an order waits for a locked key until prepare_timeout, and is then aborted
#   stormglass run models/two_phase_commit.yaml --set services.order.endpoints.create.1.transaction.keys.zipf=0
#   stormglass run models/two_phase_commit.yaml --set services.order.endpoints.create.1.transaction.coordinator=payment
#       # one more message each way; the crash of order-1 then leaves nothing in doubt
name: two_phase_commit
run: {duration: 5m, warmup: 30s, seed: 7}
slo: {availability: 99%, latency: {p99: 300ms}}

zones: {a: {nodes: 2}, b: {nodes: 2}}

network:
  within_zone:   {latency: {lognormal: {p50: 200us, p99: 1ms}}}
  between_zones: {latency: {lognormal: {p50: 800us, p99: 3ms}}, loss: 0.01%}

policies:
  shop:
    - retry: {attempts: 3, backoff: 20ms, jitter: full, retry_on: [unavailable]}
    - timeout: 3s

services:
  order:
    instances: 2
    workers: 64
    balancer: round_robin
    discovery: {health_check: {interval: 1s}}
    endpoints:
      create:
        - compute: {lognormal: {p50: 2ms, p99: 15ms}}
        - transaction:
            protocol: two_phase_commit
            participants: [inventory.reserve, payment.charge]
            prepare_timeout: 1s
            retry_interval: 200ms
            force: {exponential: {mean: 2ms}}
            keys: {count: 20000, zipf: 0.9}
  inventory: {instances: 2, workers: 8, endpoint_kinds: {reserve: write}, endpoints: {reserve: [{compute: {exponential: {mean: 3ms}}}]}}
  payment:   {instances: 2, workers: 16, endpoint_kinds: {charge: write}, endpoints: {charge: [{compute: {lognormal: {p50: 20ms, p99: 120ms}}}]}}

workloads:
  shoppers: {target: order.create, policy: shop, arrivals: {poisson: {rate: 100/s}}}

faults:
  - {at: 2m, for: 60s, crash: {instance: order-1}}
  - {at: 4m, for: 3s, crash: {instance: inventory-1}}
