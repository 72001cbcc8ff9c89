# A ledger of three replicas, one in each zone, replicated by Raft. At 60 s the leader crashes in the middle
# of payments, for 15 s; at 120 s `ledger-2` is cut off from its peers for 20 s, while callers still reach it.
#
# What it shows:
# - After the crash there is no leader for a fraction of a second, the time of an election. Payments that
#   reach the dead replica are retried. Those that arrive during the election wait at the other replicas and
#   go on with the new leader. Without this buffer they would fail at once, and their retries could come
#   before there is a leader.
# - Reads go to any replica, so a few meet the dead one three times before its health check fails. The replica
#   that is cut off responds with data that is up to 20 s old, which `run` shows as stale reads.
# - While it is cut off, that replica keeps raising its term. When it returns, the higher term deposes a
#   healthy leader. Raft's remedy is to ask the others before an election (`pre_vote`).
#
# The numbers are plausible, not measured: the timeouts are those that Raft's authors propose, a write to the log
# takes 1 ms, one in a hundred takes 8 ms.
#
# Try
#   stormglass run models/failover_raft.yaml --set services.ledger.replication.failover_buffer.capacity=0
#   stormglass run models/failover_raft.yaml --set services.ledger.replication.pre_vote=true
#   stormglass run models/failover_raft.yaml --set services.ledger.replication.reads=leader
#   stormglass run models/failover_raft.yaml --set services.ledger.replication.protocol=primary_backup
#       # our own protocol, with the same timeouts: leases decide which replica leads, and whether it may read alone
name: failover_raft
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
      protocol: raft
      heartbeat: 50ms
      election_timeout: {uniform: {low: 150ms, high: 300ms}}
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
