# PostgreSQL 15.18 with a standby, behind twelve SQLAlchemy 2.1.10 pools of ten connections with `pool_recycle`. The
# primary is killed and comes back as a standby after 4 s; after 10 s the other one is promoted and gets the name.
name: postgres-failover
run: {duration: 105s, warmup: 5s, seed: 1, replications: 40}
services:
  pod: {instances: 12, workers: 10, endpoints: {save: [{call: db.insert}]}}
  db:
    instances: 2
    workers: 120
    replication: {protocol: standby, promotion: 10s}
    discovery: {dns: {ttl: 20s}}
    balancer: {per_connection: {connections: 10, lifetime: 60s, jitter: 0}}
    endpoints: {insert: [{compute: 1ms}]}
workloads:
  writers: {target: pod.save, arrivals: {poisson: {rate: 6/s}}}
faults:
  - {at: 5s, for: 4s, crash: {leader: db}}
