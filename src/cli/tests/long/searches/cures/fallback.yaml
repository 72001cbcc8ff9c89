run: {duration: 60s, warmup: 5s}
slo: {availability: 99.9%, latency: {p99: 3s}}
zones: {a: {nodes: 2}, b: {nodes: 2}}
policies:
  client: [{retry: {attempts: 2, another: true, retry_on: [unavailable]}}, {timeout: 4s}]
  soft: [{fallback: {}}, {timeout: 2s}]
services:
  web:
    instances: 2
    workers: 8
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    endpoints: {page: [{compute: 10ms}, {call: pricing.get, policy: soft}]}
  pricing: {instances: 1, workers: 8, endpoints: {get: [{compute: {exponential: {mean: 10ms}}}]}}
workloads:
  visitors: {target: web.page, policy: client, arrivals: {poisson: {rate: 30/s}}}
faults: [{at: 20s, for: 20s, crash: {service: pricing, mode: blackhole}}]
