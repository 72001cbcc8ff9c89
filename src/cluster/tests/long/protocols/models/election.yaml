# A group that elects its first leader: all timers start together at 0, the replicas that are to fail do so there.
name: election
run: {duration: 60s, seed: 1}

network:
  within_zone: {latency: 10ms}

services:
  group:
    instances: 3
    replication:
      protocol: raft
      pre_vote: false   # as published
      heartbeat: 50ms
      election_timeout: {uniform: {low: 1s, high: 2s}}
    endpoints: {put: []}

workloads:
  nobody: {target: group.put, batch: {size: 1, at: 60s}}
