# Payments are eight times as slow for 20 s. Only a longer timeout lets them succeed; `GET_orders_id` never fails.
name: m
run:
  duration: 65s
  load: 24/s
  work: {assumed: 1, between: [0.8, 1.2]}

zones:
  machines:
    nodes: {assumed: 4, between: [1, 4], see: "k8s.node.name or host.name in the spans"}
    cores: {assumed: 64, between: [2, 64], see: "nproc on the machine, or its Node object"}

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
  inventory-service:
    instances: {assumed: 1, between: [1, 4], see: "its replicas"}
    cores: 2
    workers: 20
    cpu_share: 8.13%
    pools: {unseen-store: {size: {assumed: 4, or: [10000], see: "whether its requests wait with a connection"}, max_wait: 2s}}
    endpoint_kinds:
      GET_stock_sku: read
    endpoints:
      GET_stock_sku:
        - compute: {lognormal: {p50: 3.05ms, p99: 10.5ms}}
        - hold: unseen-store
          steps:
            - compute: {lognormal: {p50: 34.4ms, p99: 119ms}}
  order-service:
    instances: {assumed: 1, between: [1, 4], see: "its replicas"}
    cores: 2
    workers: 40
    threading: blocking
    cpu_share: 18.8%
    pools: {unseen-store: {size: {assumed: 6, or: [10000], see: "whether its requests wait with a connection"}, max_wait: 3s}}
    endpoint_kinds:
      GET_orders_id: read
      POST_orders: write
    endpoints:
      GET_orders_id:
        - compute: {lognormal: {p50: 5.09ms, p99: 19.7ms}}
        - hold: unseen-store
          steps:
            - compute: {lognormal: {p50: 21.9ms, p99: 84.6ms}}
      POST_orders:
        - compute: {lognormal: {p50: 3.93ms, p99: 19.9ms}}
        - parallel:
            - [{call: inventory-service.GET_stock_sku, policy: to-inventory-service}]
            - [{call: payment-service.POST_charges, policy: to-payment-service}]
            -
              - repeat:
                  times: 2
                  steps: [{call: shop.order-service}]
        - hold: unseen-store
          steps:
            - compute: {lognormal: {p50: 16.9ms, p99: 85.8ms}}
  payment-service:
    instances: {assumed: 1, between: [1, 4], see: "its replicas"}
    cores: 2
    workers: 25
    cpu_share: 2.14%
    endpoint_kinds:
      POST_charges: write
    endpoints:
      POST_charges:
        - compute: {lognormal: {p50: 133ms, p99: 420ms}}
  shop:
    cpu_share: {assumed: 100%, between: [1%, 100%], see: "its CPU metrics, which import reads"}
    workers: {assumed: 1000, between: [2, 1000], see: "gunicorn --threads, server.tomcat.threads.max"}
    endpoint_kinds:
      order-service: write
    endpoints:
      order-service:
        - compute: {lognormal: {p50: 88.3ms, p99: 280ms}}

workloads:
  GET_orders_id:
    policy: user
    target: order-service.GET_orders_id
    arrivals: {poisson: {rate: 3.98/s}}
  POST_orders:
    policy: user
    target: order-service.POST_orders
    arrivals: {poisson: {rate: 7.95/s}}

faults:
  - {at: 10s, for: 20s, slow: {service: payment-service, factor: 8}}
slo:
  workloads:
    POST_orders: {availability: 90%}
    GET_orders_id: {availability: 99%}
