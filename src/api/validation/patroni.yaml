# Patroni 4.1.6 with etcd 3.4.23, a primary and a standby. The primary is killed with its Patroni. `startup` is the crash
# recovery of PostgreSQL 15.18 on the same machine, as measured with xa.yaml.
name: patroni
run: {duration: 45s, seed: 1, replications: 200}
services:
  db:
    instances: 2
    startup: 1630ms
    replication: {preset: patroni, ttl: 30s, loop_wait: 10s}
    endpoints: {insert: [{wait: 1ms}]}
workloads:
  writers: {target: db.insert, arrivals: {deterministic: {rate: 10/s}}}
faults:
  - {at: 10s, crash: {leader: db}}
