# Each service has an instance in each of two zones.
run: {duration: 45s, warmup: 5s}
slo: {availability: 99.9%, latency: {p99: 800ms}}
zones: {a: {nodes: 2}, b: {nodes: 2}}
policies:
  client: [{retry: {attempts: 2, another: true, retry_on: [unavailable]}}, {timeout: 2s}]
  stock: [{retry: {attempts: 2, another: true, retry_on: [unavailable]}}, {timeout: 600ms}]
  recs: [{fallback: {}}, {circuit_breaker: {window: {count: 20}, minimum_calls: 10, open_for: 5s, half_open_calls: 2}}, {timeout: 500ms}]
services:
  web:
    instances: 2
    workers: 6
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    endpoints: {page: [{compute: 5ms}, {call: stock.get, policy: stock}, {call: recs.get, policy: recs}]}
  stock:
    instances: 2
    zones: [a, b]
    workers: 3
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    endpoints: {get: [{compute: {exponential: {mean: 40ms}}}]}
  recs: {instances: 2, workers: 8, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}
workloads:
  users: {target: web.page, policy: client, arrivals: {poisson: {rate: 30/s}}}
