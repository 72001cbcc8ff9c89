# The standby takes over 30 s after its primary is lost.
run: {duration: 3m, warmup: 10s}
slo: {availability: 99.95%, latency: {p99: 300ms}}
zones: {a: {nodes: 2}, b: {nodes: 2}}
policies:
  client: [{retry: {attempts: 2, another: true, retry_on: [unavailable]}}, {timeout: 2s}]
services:
  app:
    instances: 4
    workers: 16
    price: 60
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    endpoints: {save: [{compute: 5ms}, {call: rds.write}]}
  rds:
    instances: 2
    workers: 2
    price: 900
    replication: {protocol: standby, promotion: 30s}
    discovery: {dns: {ttl: 5s}}
    endpoints: {write: [{compute: {exponential: {mean: 30ms}}}]}
workloads:
  users: {target: app.save, policy: client, arrivals: {poisson: {rate: 30/s}}}
