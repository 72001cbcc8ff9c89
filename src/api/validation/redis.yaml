# Redis 7.0.15, a primary with a replica and three Sentinels; the primary is killed.
name: redis
run: {duration: 30s, warmup: 10s, seed: 1, replications: 40}
services:
  redis:
    instances: 2
    replication: {preset: sentinel, down_after: 5s}
    endpoints: {set: []}
workloads:
  writers: {target: redis.set, arrivals: {poisson: {rate: 40/s}}}
faults:
  - {at: 10s, crash: {leader: redis}}
