# Patroni 4.1.6 with its default timeouts, a primary and a standby, and three members of etcd 3.4.23. The primary's zone is
# cut off for good. `near` writes on its side, and `far` on the other.
name: patroni-partition
run: {duration: 55s, warmup: 5s, seed: 1, replications: 100}
zones: {a: {}, b: {}, c: {}}
policies: {client: [timeout: 1s]}
services:
  db:
    instances: 2
    zones: [a, b]
    replication: {preset: patroni, ttl: 30s, loop_wait: 10s, retry_timeout: 10s, voters: etcd}
    endpoints: {insert: []}
  etcd: {instances: 3, zones: [a, b, c], endpoints: {renew: []}}
workloads:
  near: {target: db.insert, policy: client, arrivals: {deterministic: {rate: 10/s}}}
  far: {target: db.insert, policy: client, arrivals: {deterministic: {rate: 10/s}}}
faults:
  - {at: 5s, partition: {groups: [[zone:a, near], [zone:b, zone:c, far]]}}
