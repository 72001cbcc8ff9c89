# The ledger and the faults of failover_raft.yaml, replicated by Omni-Paxos: at 60 s the leader crashes, for
# 15 s; at 120 s another replica is cut off from its peers for 20 s, while callers still reach it.
#
# What it shows: a failover without an election timeout; the heartbeat is the only timing to tune. Replicas
# notice after two to three heartbeats that the leader is missing, and the one with the highest ballot leads
# after one more exchange. There is no leader for at most 200 ms, which is less than with Raft's timeouts. A
# replica that returns may take over at once; payments then wait until it has caught up. If the leader
# itself is cut off, the payments that it has accepted wait for their timeout, with either protocol. There
# are no leases: with `reads: leader` every read would go through the log.
#
# The numbers are those of failover_raft.yaml: plausible, not measured.
#
# Try
#   stormglass run models/failover_paxos.yaml --set services.ledger.replication.failover_buffer.capacity=0
#   stormglass run models/failover_paxos.yaml --set services.ledger.replication.heartbeat=100ms
name: failover_paxos
run: {duration: 3m, warmup: 10s, seed: 7}
slo: {availability: 99.9%, latency: {p99: 100ms}}

zones: {a: {nodes: 1}, b: {nodes: 1}, c: {nodes: 1}}

network:
  within_zone:   {latency: {lognormal: {p50: 200us, p99: 1ms}}}
  between_zones: {latency: {lognormal: {p50: 1ms, p99: 4ms}}}

policies:
  careful:
    - timeout: 5s
    - retry: {attempts: 3, backoff: {exponential: {initial: 20ms, factor: 2, max: 200ms}}, jitter: full, budget: {ratio: 20%}}
    - timeout: 2s

stores: {books: {owner: ledger}}

services:
  api:
    instances: 3
    workers: 64
    threading: async
    endpoints:
      pay:
        - compute: {exponential: {mean: 1ms}}
        - call: ledger.post
          policy: careful
      look:
        - compute: {exponential: {mean: 1ms}}
        - call: ledger.balance
          policy: careful
  ledger:
    instances: 3
    workers: 32
    threading: async
    discovery: {health_check: {interval: 1s, timeout: 200ms}}
    replication:
      protocol: paxos
      heartbeat: 50ms
      force: {lognormal: {p50: 1ms, p99: 8ms}}
      send: 20us
      failover_buffer: {capacity: 200, wait: 1s}
      reads: any
      catch_up: 50us
    startup: 5s
    stateful: true
    endpoints:
      post:
        - compute: {exponential: {mean: 500us}}
        - write: books.entries
      balance:
        - read: books.entries
        - compute: {exponential: {mean: 200us}}

workloads:
  payers: {target: api.pay, keys: {count: 1000}, arrivals: {poisson: {rate: 200/s}}}
  readers: {target: api.look, keys: {count: 1000}, arrivals: {poisson: {rate: 400/s}}}

faults:
  - {at: 60s, for: 15s, crash: {leader: ledger}}
  - {at: 120s, for: 20s, partition: {groups: [[ledger-2], [ledger-1, ledger-3]]}}
