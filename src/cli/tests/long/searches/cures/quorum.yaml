run: {duration: 60s, warmup: 5s}
slo: {availability: 99.9%, latency: {p99: 300ms}}
zones: {east: {nodes: 2}, west: {nodes: 2}}
network: {within_zone: {latency: 300us}, between_zones: {latency: 1ms}}
policies:
  client: [{retry: {attempts: 3, backoff: 50ms, another: true}}, {timeout: 1s}]
stores: {cfg: {owner: etcd}}
services:
  api:
    instances: 4
    workers: 32
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    endpoints: {put: [{compute: 2ms}, {call: etcd.put, policy: client}]}
  etcd:
    instances: 3
    workers: 32
    threading: async
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    replication: {protocol: raft, force: 1ms, heartbeat: 100ms, election_timeout: {uniform: {low: 500ms, high: 1s}}}
    endpoints: {put: [{write: cfg.keys}]}
workloads:
  ops: {target: api.put, policy: client, keys: {count: 100}, arrivals: {poisson: {rate: 20/s}}}
