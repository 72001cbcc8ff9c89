# An order system with six decisions: a circuit breaker, retries, a rate limit, failover, 2PC or saga, and a rollback.
# Each has a question, options, and the scenarios that they must face. The numbers are invented.
#
# Try:
#   stormglass compare models/orders.yaml --decision failover
#   stormglass compare models/orders.yaml --decision retries --format markdown
#   stormglass compare models/orders.yaml                                       # all six
name: orders
run: {duration: 100s, warmup: 10s, replications: 5}
slo: {availability: 99.9%, period: 30d, latency: {p99: 800ms}}
policies:
  browser: [{timeout: 3s}]
  to_order: [{timeout: 2500ms}]
  to_promo: [{timeout: 200ms}]
  to_db: [{timeout: 300ms}]
  to_bank: [{timeout: 1s}]
  to_payment: [{timeout: 1500ms}]
services:
  gateway:
    instances: 3
    workers: 200
    threading: async
    endpoints:
      buy: [{compute: 1ms}, {call: order.place, policy: to_order}]
  order:
    instances: 4
    workers: 32
    cores: 2
    discovery: {lease: {heartbeat: 5s, expiry: 15s, eviction: 5s, refresh: 5s, self_preservation: 0, response_cache: 0s}}
    endpoints:
      place:
        - compute: 4ms
        - {call: promo.price, policy: to_promo, optional: true}
        - transaction:
            protocol: saga
            participants:
              - {work: stock.reserve, undo: stock.release, keys: {count: 1000, zipf: 0.8}}
              - {work: payment.charge, undo: payment.refund, policy: to_payment}
            on_conflict: wait
            prepare_timeout: 2s
        - {call: order-db.insert, policy: to_db}
        - publish: shipments
  promo: {instances: 2, workers: 16, endpoints: {price: [{compute: {exponential: {mean: 10ms}}}, {fail: 1%}]}}
  stock:
    instances: 3
    workers: 32
    endpoints:
      reserve: [{compute: 2ms}, {call: stock-db.update, policy: to_db}]
      release: [{compute: 2ms}, {call: stock-db.update, policy: to_db}]
  stock-db:
    instances: 2
    workers: 16
    stateful: true
    replication: {protocol: standby, promotion: 12s, lag: 50ms}
    endpoints: {update: [{compute: 3ms}]}
  order-db: {stateful: true, workers: 16, endpoints: {insert: [{compute: 4ms}]}}
  payment:
    instances: 3
    workers: 32
    endpoints:
      charge: [{compute: 2ms}, {call: bank.charge, policy: to_bank}]
      refund: [{compute: 2ms}, {call: bank.refund, policy: to_bank}]
  bank:
    external: true
    workers: 200
    endpoints:
      charge: [{compute: {lognormal: {p50: 80ms, p99: 300ms}}}]
      refund: [{compute: {lognormal: {p50: 80ms, p99: 300ms}}}]
  shipping: {instances: 2, workers: 8, endpoints: {ship: [{compute: 20ms}]}}
queues:
  shipments: {consumer: shipping.ship}
workloads:
  buyers: {target: gateway.buy, policy: browser, arrivals: {poisson: {rate: 200/s}}}

scenarios:
  promo hangs: {frequency: 2/month, faults: [{at: 20s, for: 30s, slow: {service: promo, factor: 100}}]}
  bank errors: {frequency: 1/week, faults: [{at: 20s, for: 30s, errors: {service: bank, ratio: 30%}}]}
  bank down: {frequency: 4/year, faults: [{at: 20s, for: 30s, errors: {service: bank, ratio: 100%}}]}
  flash sale: {frequency: 1/month, faults: [{at: 20s, for: 10s, surge: {workload: buyers, factor: 8}}]}
  primary dies: {frequency: 2/year, faults: [{at: 20s, crash: {leader: stock-db, mode: blackhole}}]}
  primary stalls: {frequency: 4/month, faults: [{at: 20s, for: 8s, pause: {leader: stock-db}}]}
  coordinator crash: {frequency: 2/month, faults: [{at: 20s, for: 30s, crash: {instance: order-1}}]}
  bad release:
    frequency: 1/month
    set:
      run.duration: 3m
      deployments:
        - {service: order, at: 20s, change: {errors: 20%}, strategy: {rolling: {batch: 1, pause: 10s}}, rollback: {after: 90s}}

decisions:
  breaker:
    question: Should order have a circuit breaker for promo?
    today: timeout only
    options:
      5 errors in 5 s: {policies.to_promo.circuit_breaker: {window: {time: 5s}, failure_count: 5, open_for: 5s}}
      half of 20 calls: {policies.to_promo.circuit_breaker: {window: {count: 20}, failure_rate: 50%, open_for: 5s}}
    scenarios: [promo hangs]
  retries:
    question: Which layer should retry?
    today: none
    options:
      payment: {policies.to_bank.retry: {attempts: 3, backoff: 50ms}}
      every layer:
        policies.to_bank.retry: {attempts: 3, backoff: 50ms}
        policies.to_payment.retry: {attempts: 3, backoff: 50ms}
        policies.to_order.retry: {attempts: 3, backoff: 50ms}
    scenarios: [bank errors, bank down]
  limit:
    question: Should the gateway limit the rate of orders?
    today: no limit
    options:   # each of the three gateways has its own bucket
      300 a second: {policies.to_order.rate_limit: {token_bucket: {rate: 100/s, burst: 10}}}
      900 a second: {policies.to_order.rate_limit: {token_bucket: {rate: 300/s, burst: 30}}}
    scenarios: [flash sale]
  failover:
    question: How soon should stock-db fail over?
    today: after 12 s
    options:
      after 5 s: {services.stock-db.replication.promotion: 5s}
    scenarios: [primary dies, primary stalls]
  protocol:
    question: Should an order be a saga, or use two-phase commit?
    today: saga
    options:
      2PC: {services.order.endpoints.place.2.transaction.protocol: two_phase_commit}
    scenarios: [coordinator crash, bank errors]
  rollback:
    question: How should a bad release of order be rolled back?
    today: by hand
    options:
      automatic: {deployments.0.rollback: {mode: automatic, detect: {error_rate: 2%, over: 30s}}}
      canary:
        deployments.0.strategy: {canary: {share: 25%, for: 1m, traffic: 5%}}
        deployments.0.rollback: {mode: automatic, detect: {error_rate: 2%, over: 30s}}
    scenarios: [bad release]
