run: {duration: 3m, warmup: 10s}
slo: {availability: 99.5%}
policies: {sql: [{timeout: 5s}]}
services:
  db:
    instances: 2
    workers: 100
    replication: {preset: patroni, ttl: 30s, loop_wait: 10s, retry_timeout: 10s, voters: etcd}
    endpoints: {update: [{compute: 5ms}]}
  etcd: {instances: 3, stateful: true, endpoints: {kv: []}}
workloads:
  users: {target: db.update, policy: sql, arrivals: {poisson: {rate: 20/s}}}
faults:
  - {at: 63s, for: 28s, partition: {groups: [[instance:db-1], [service:etcd]]}}
