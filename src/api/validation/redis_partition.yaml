# Redis 7.0.15, a primary with a replica and three Sentinels. The primary's zone is cut off for 30 s. `near` writes on its
# side, and `far` on the other; both ask a Sentinel on their side for the primary whenever they connect.
name: redis-partition
run: {duration: 60s, warmup: 5s, seed: 1, replications: 40}
zones: {a: {}, b: {}, c: {}}
policies: {client: [timeout: 1s]}
services:
  redis:
    instances: 2
    zones: [a, b]
    replication: {preset: sentinel, down_after: 5s, voters: sentinel}
    endpoints: {set: []}
  sentinel: {instances: 3, zones: [a, b, c], endpoints: {ping: []}}
workloads:
  near: {target: redis.set, policy: client, arrivals: {poisson: {rate: 20/s}}}
  far: {target: redis.set, policy: client, arrivals: {poisson: {rate: 20/s}}}
faults:
  - {at: 5s, for: 30s, partition: {groups: [[zone:a, near], [zone:b, zone:c, far]]}}
