# A slow payment exhausts the pool that lookups need, except in the first replication of seed 1.
name: h
run:
  duration: 65s
  load: 24/s
  work: {assumed: 1, between: [0.8, 1.2]}

zones:
  vm:
    cores: {assumed: 8, between: [2, 64], see: "nproc on the machine, or its Node object"}
  elsewhere:
    nodes: 1

network:
  links:
    - {from: order-service, to: inventory-service, latency: {mixture: [{weight: 35, value: {lognormal: {p50: 954us, p99: 1.27ms}}}, {weight: 65, value: {lognormal: {p50: 2.84ms, p99: 19ms}}}]}}
    - {from: order-service, to: payment-service, latency: 2.73ms}

policies:
  user: [{timeout: 5s}]
  to-inventory-service:
    - fallback: {}
    - retry: {preset: resilience4j, attempts: 2, backoff: 200ms, retry_on: [timeout, unavailable, error, rejected_by_callee, aborted, conflict]}
    - circuit_breaker: {preset: resilience4j, window: {count: 20}, minimum_calls: 10, half_open_calls: 3, failure_rate: 50%, open_for: 10s}
    - timeout: 500ms
  to-payment-service:
    - retry: {preset: resilience4j, attempts: 3, backoff: 200ms, retry_on: [timeout, unavailable, error, rejected_by_callee, aborted, conflict]}
    - circuit_breaker: {preset: resilience4j, window: {count: 20}, minimum_calls: 10, half_open_calls: 3, failure_rate: 50%, open_for: 15s}
    - timeout: 1.5s

services:
  order-service:
    instances: 1
    cpu_share: 2%
    workers: 40
    threading: blocking
    pools: {postgres: {size: 6, max_wait: 3s}}
    zone: vm
    endpoint_kinds:
      GET_orders_id: read
      POST_orders: write
    endpoints:
      GET_orders_id:
        - choose:
            - weight: 358
              steps: []
            - weight: 122
              steps:
                - hold: postgres
                  steps: [{call: postgres.orders}]
        - compute: {mixture: [{weight: 87, value: {lognormal: {p50: 729us, p99: 1.23ms}}}, {weight: 13, value: {lognormal: {p50: 2.25ms, p99: 27.3ms}}}]}
        - hold: postgres
          steps: [{call: postgres.SELECT_orders_orders}]
        - compute: {mixture: [{weight: 88, value: {lognormal: {p50: 705us, p99: 1.03ms}}}, {weight: 12, value: {lognormal: {p50: 2.09ms, p99: 7.33ms}}}]}
      POST_orders:
        - {call: inventory-service.GET_stock_sku, policy: to-inventory-service}
        - choose:
            - weight: 693
              steps: []
            - weight: 267
              steps:
                - hold: postgres
                  steps: [{call: postgres.orders_2}]
        - hold: postgres
          steps: [{call: postgres.INSERT_orders_orders}, {call: payment-service.POST_charges, policy: to-payment-service}, {call: postgres.UPDATE_orders_orders}]
        - compute: 5.9ms
  postgres:
    cores: {assumed: 64, between: [3, 64], see: "the cores of its machine"}
    cpu_share: 2%
    workers: {assumed: 1000, between: [6, 1000], see: "max_connections"}
    zone: elsewhere
    stateful: true
    endpoint_kinds:
      SELECT_orders_orders: read
      INSERT_orders_orders: write
      UPDATE_orders_orders: write
      SELECT_inventory_stock: read
    endpoints:
      SELECT_orders_orders:
        - compute: {mixture: [{weight: 9847, value: {lognormal: {p50: 27.1ms, p99: 63.6ms}}}, {weight: 153, value: {lognormal: {p50: 78.4ms, p99: 96.1ms}}}]}
      orders:
        - compute: {mixture: [{weight: 44, value: {lognormal: {p50: 276us, p99: 444us}}}, {weight: 56, value: {lognormal: {p50: 2.19ms, p99: 11.8ms}}}]}
      INSERT_orders_orders:
        - compute: {lognormal: {p50: 23.3ms, p99: 53.9ms}}
      UPDATE_orders_orders:
        - compute: {lognormal: {p50: 17.7ms, p99: 40.2ms}}
      SELECT_inventory_stock:
        - compute: {lognormal: {p50: 37.5ms, p99: 92ms}}
      inventory:
        - compute: {mixture: [{weight: 48, value: {lognormal: {p50: 286us, p99: 496us}}}, {weight: 52, value: {lognormal: {p50: 2.81ms, p99: 14.3ms}}}]}
      orders_2:
        - compute: 1.87ms
  inventory-service:
    instances: 1
    cpu_share: 2%
    workers: 20
    threading: blocking
    pools: {postgres: {size: 4, max_wait: 2s}}
    zone: vm
    endpoint_kinds:
      GET_stock_sku: read
    endpoints:
      GET_stock_sku:
        - choose:
            - weight: 636
              steps: []
            - weight: 324
              steps:
                - hold: postgres
                  steps: [{call: postgres.inventory}]
        - compute: {lognormal: {p50: 515us, p99: 8.05ms}}
        - hold: postgres
          steps: [{call: postgres.SELECT_inventory_stock}]
        - compute: {mixture: [{weight: 44, value: {lognormal: {p50: 776us, p99: 1.17ms}}}, {weight: 56, value: {lognormal: {p50: 1.9ms, p99: 7.79ms}}}]}
  payment-service:
    instances: 1
    cpu_share: 2%
    workers: 25
    zone: vm
    endpoint_kinds:
      POST_charges: write
    endpoints:
      POST_charges:
        - compute: {lognormal: {p50: 139ms, p99: 345ms}}

workloads:
  GET_orders_id:
    policy: user
    target: order-service.GET_orders_id
    arrivals: {poisson: {rate: 4/s}}
  POST_orders:
    policy: user
    target: order-service.POST_orders
    arrivals: {poisson: {rate: 8/s}}

faults:
  - {at: 10s, for: 20s, slow: {service: payment-service, factor: 8}}
slo:
  workloads:
    POST_orders: {availability: 90%}
    GET_orders_id: {availability: 99%}
