services:    # users call the first
  order-service: {module: ., main: shop.Shop, instances: {order-service: 21001}}
  inventory-service: {module: ., main: shop.Shop, instances: {inventory-service: 21002}}
  payment-service: {module: ., main: shop.Shop, instances: {payment-service: 21003}}
postgres_port: 21432
requests:
  place: {send: POST /orders, weight: 2, workload: POST_orders}
  find: {send: GET /orders/1, weight: 1, workload: GET_orders_id}
user_timeout: 5
fallback: {caller: order-service, callee: inventory-service, response: degraded}
recording: {rate: 12, duration: 120}
