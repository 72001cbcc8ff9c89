# Keys that a generated model may get, by the names of their records in the schema. `../templates.rs` explains the syntax.
# No template may add a call that can form a cycle, or anything that repeats in less than a millisecond.

Root:
  - {name: random, currency: EUR/month, doubts: [generated]}
  - {slo+: {availability: 99%, degraded: 10%, period: 1h, latency: {p50: 5ms, p90: 20ms, p95: 50ms, p99: 200ms, p99_9: 1s, p99_99: 2s}}}
  - {slo+: {workloads: {$workload: {availability: 50%|none, degraded: $ratio, latency: {p90: $time}}}}}
  - {slo+: {queues: {$queue: {delay: {p99: $time}, lost: 1%}}}}
  - {WHEN: ["orders:"], slo+: {orders: {wrong: 1%, completion: {p99: $time}}}}
  - {UNLESS: ["config:"], faults+: [{at: 60ms, for: $time, config: {set: {services.$service.workers: 1}}}]}
  - {faults+: [{at: 30ms, for: $time, latency: {from: {instance: $instance}, to: {service: $service}, add: $time}}]}
  - {faults+: [{at: 30ms, for: $time, loss: {from: {node: $node}, to: {zone: $zone}, ratio: $ratio}}]}
  - {faults+: [{at: 30ms, for: $time, partition: {groups: [[{leader: $leader}], [$workload]]}}]}
  - {faults+: [{mtbf: 200ms, mttr: $time, each: $Each, pause: {zone: $zone}}]}
  - {WHEN: ["z0: {cores"], faults+: [{at: 30ms, for: 200ms, drain: {zone: z0}}]}
  - {variables+: {seen: {follows: $ServiceFigure, of: $service}}, services+: {s0+: {endpoints+: {e0+: [{if: seen, above: 1, then: [wait: $time]}]}}}}
  - {WHEN: ["z1:"], services+: {s0+: {zones: [z0, z1]}}}
  - WHEN: ["db:"]
    slo+: {groups: {db: {lost_writes: 1%}}}
    services+: {db+: {replication+: {lag: $time}}}
  - UNLESS: ["deployments:"]
    slo+: {availability: 99%}
    deployments: [{service: $service, at: 20ms, change: {errors: $ratio}, rollback: {mode: automatic, detect: {burn_rate: {above: 2, long: 200ms, short: 50ms}, minimum: 2}}}]
  - {WHEN: [patroni], faults+: [{at: 30ms, crash: {leader: $leader, only_server: true}}]}
  - {policies+: {library: [preset: $PolicyPreset]}, workloads+: {$workload+: {policy: library}}}
  - {policies+: {library: [retry: {preset: $RetryPreset}, timeout: $time]}, workloads+: {$workload+: {policy: library}}}
  - {policies+: {library: [circuit_breaker: {preset: $BreakerPreset}, retry: {preset: $RetryPreset}]}, workloads+: {$workload+: {policy: library}}}
Run:
  - {load: 2x|0.5x}
  - {work: 2|0.5}
  - {replications: 2}
  - {warmup: auto}
Zone:
  - {price: 10}
  - {WHEN: [cores], max_instances: 4|8, reserved: {cpu: 0.1}}
Variable:
  - {scope: $VariableScope, start: 1|3}
  - {persistent: true, rises: null, falls: 5/s}
Store:
  - {snapshot: {every: $time, apply: 1ms}}
Keys:
  - {count: 1000}

# Faults
Crash Errors Pause Slow SlowDisk Stop:
  - {UNLESS: [only_server], leader: $leader, instance: null, service: null, zone: null, node: null, share: null}
  - {UNLESS: [leader, instance], share: $ratio}
Errors:
  - {with: $Outcome}
  - {before_work: true}
Errors Slow:
  - {WHEN: ["service:"], endpoint: e0}
  - {UNLESS: ["service:", "instance:", "leader:"], endpoint: s0.e0}
Link LinkRule:
  - {retransmit: false|true|500ms}

# Times and workloads
Distribution:
  - {BECOMES: {gamma: {mean: $time, cv: 0.5|2}}}
  - {BECOMES: {weibull: {scale: $time, shape: 0.7|2}}}
  - {BECOMES: {lognormal: {p50: 2ms, p90: 10ms}}}
  - {BECOMES: {lognormal: {p50: 2ms, p95: 10ms}}}
  - {BECOMES: {lognormal: {p50: 2ms, p99: 50ms}}}
Pareto:
  - {maximum: 500ms}
Empirical:
  - {decimal: $Decimal}
  - {unit: $TimeUnit}
Trace:
  - {decimal: $Decimal, scale: 2|0.5, start: first}
  - {unit: $TraceUnit}

# Services
Service:
  - {price: 3, proxy: $Proxy}
  - {external: true, requests: null}
  - {zone: $zone}
  - {UNLESS: [batching], cpu_share: 25%|50%}
  - {UNLESS: ["cores:", quota, batching], scheduling: $SchedulingMode}
  - {endpoint_kinds: {e0: $EndpointKind}}
  - {failed_calls: $FailedCalls}
  - {reschedule: $Reschedule}
  - {refuse: {workloads: [$workload]}}
  - {refuse: {queue_length: 0|2, recover_after: $time}}
  - {refuse: {concurrency: 1|3}}
  - {disruption_budget: {min_available: 1|50%}}
  - {admission: {rate_limit: {gcra: {rate: 100/s, burst: 1|3}}, max_wait: $time}}
  - {admission: {concurrency_limit: {fixed: 3}, priority_shedding: {queue_wait: 1ms}, admission_control: {window: $time}}}
  - {admission: {custom: {implementation: passes, with: {unused: 1}}}}
  - {admission: [custom: {implementation: passes}]}
  - {UNLESS: [outlier_ejection], balancer: {round_robin: {}, outlier_ejection: {consecutive: 1, max_ejection: 50%, interval: $time}}}
  - {balancer: {random: {}, preset: $Software}}
  - {balancer: {pick_first: {shuffle: true}, preset: grpc}}
  - {balancer: {custom: {implementation: last}}}
  - {balancer: {weighted: {weights: [3, 1]}}}
  - {balancer: {least_requests: {weights: [2, 1]}}}
  - {WHEN: ["protocol: raft"], endpoints+: {e0+: [replicate: 1|3]}}
  - {WHEN: ["memory: {limit"], endpoints+: {e0+: [allocate: 1MiB, wait: $time]}}
  - {WHEN: ["memory: {limit"], endpoints+: {e0+: [leak: 100KiB]}}
Memory:
  - {UNLESS: ["limit: 1MiB"], base: 100KiB}
  - {pressure: {above: 30%, slow: 5}}
Pool:
  - {held_per: $HeldPer}
  - {lifetime: $time}
  - {lifetime: {uniform: {low: 10ms, high: 50ms}}}
ConnectionRules:
  - {noticed_after: $time}
AdmissionControl:
  - {aggression: 2, max_rejection: $ratio, rps_threshold: 10/s, success_threshold: 50%|95%}
PriorityShedding:
  - {decrease: 20%, increase: 10%}
AdmissionRate:
  - {token_bucket: null, fixed_window: {limit: 3, window: $time}}
  - {token_bucket: null, cost: null, sliding_window: {limit: 3, window: $time, kind: $SlidingKind, count_rejected: true|false}}
  - {token_bucket: null, cost: null, cycles: {limit: 2, period: $time}}
AdmissionConcurrency:
  - {BECOMES: {aimd: {initial: 2, min: 1, max: 5, backoff: 0.5, timeout: $time}}}
  - {BECOMES: {gradient2: {initial: 2, min: 1, max: 5, queue: 1, smoothing: 0.5, long_window: 10, tolerance: 1.2}}}
Autoscale:
  - {UNLESS: [metrics], utilization: null, queue_length: null, concurrency: null, cpu: 0.1}
  - {WHEN: ["min: 0"], poll_every: $time}
  - {utilization: null, queue_length: null, concurrency: null, metrics: [cpu: 0.2, concurrency: 1]}
  - {utilization: null, queue_length: null, concurrency: null, metrics: [{queue: $queue, per_instance: 1, only_waiting: true}]}
Rules:
  - {tolerance: 10%|50%, select: $ScaleSelect}

# Steps
ComputeStep:
  - {per: v}
  - {BECOMES: {if: v, below: 2, then: [{increase: v, by: 2}], else: [{decrease: v, by: 0.5}, {pause: 1ms, per: v}]}}
  - {BECOMES: {parallel: {times: 3, steps: [compute: $time]}, require: 1|2|3}}
ComputeStep WaitStep ChooseStep:
  - {per_request: true}
  - {per_request: true|false}
InvalidateStep:
  - {invalidate: key}
FailStep:
  - {with: $Outcome}
CallStep:
  - {to_all: true}
ReadStep:
  - {fresh: true}
TryStep:
  - {kill_at: 100ms}
Rounds:
  - {per: v}
Cache:
  - {UNLESS: [ttl, capacity, starts], keys: null, coalesce: null, hit_ratio: $ratio, warm_after: 0|10}
  - {starts: $CacheStart}
Transaction:
  - {WHEN: ["protocol: xa"], protocol: null, preset: postgres}
  - {WHEN: ["protocol: xa"], recovery: {every: $time, older_than: 20ms}}
  - {WHEN: ["protocol: tcc"], fence: false}
  - {UNLESS: [lock_timeout], on_conflict: $OnConflict}
Participant:
  - {keys: {count: 2}}
  - {undo_on: [error, rejected]}

# Routing
LeastRequests:
  - {choices: 2, with_replacement: true}
ConsistentHash:
  - {key: customer}
PriorityLevels:
  - {primaries: 1}
  - {zones: own_first}
PerConnection:
  - {lifetime: $time, jitter: 50%}
Outlier:
  - {always_eject_one: true, panic_threshold: $ratio, failure_on: [$OutcomeSet], max_ejection_time: 200ms}
  - {always_one: true, panic: 0%, count_on: [timeout, error]}
  - {failure_percentage: {threshold: 50%, minimum_hosts: 1, request_volume: 2}, uneject_on_health_check: false}
  - {preset: $OutlierPreset}
  - {rules: $EjectionRules}
HealthCheck:
  - {endpoint: e0, healthy: 1|3}
  - {panic_threshold: $ratio}
Gossip:
  - {indirect_probes: 1}
Eureka:
  - {expected_client_renewal_interval: 50ms, renewal_percent_threshold: 50%}
GossipLan:
  - {members: 20, suspicion_mult: 2}

# Replication
Replication:
  - {WHEN: ["protocol: raft", heartbeat], pre_vote: true}
  - {WHEN: ["reads: any"], staleness: 1h}
  - {UNLESS: [heartbeat, raft], lag: $time}
  - {UNLESS: [heartbeat, raft], read_only: [e0]}
  - {WHEN: [patroni], ttl: 20s, loop_wait: 100ms, retry_timeout: 200ms}
  - {WHEN: [patroni], voters: $service}
  - {WHEN: [sentinel], voters: $service}
Buffer:
  - {forwarded: false}

# Policies
Layer:
  - {BECOMES: {preset: $PolicyPreset}}
  - {BECOMES: {circuit_breaker: {window: {time: $time, buckets: 2}, minimum_calls: 2, open_for: 20ms, alignment: $Alignment, counts: $Counts}}}
  - {BECOMES: {custom: {implementation: passes}}}
  - {BECOMES: {retry: {preset: $RetryPreset}}}
  - {BECOMES: {circuit_breaker: {implementation: passes, with: {unused: 1}}}}
  - {BECOMES: {retry: {attempts: 2, implementation: passes, with: {unused: 1}}}}
  - {BECOMES: {rate_limit: {token_bucket: {rate: 100/s}, implementation: passes, with: {unused: 1}}}}
Retry:
  - {preset: $RetryPreset}
  - {preset: $RetryPreset, jitter: null, budget: null}
  - {preset: spring_retry, jitter: spring_retry, backoff: {exponential: {initial: 2ms}}}
  - {jitter: polly, heed: $HeedMode}
  - {once_per_instance: true, heed: $HeedMode}
  - {adaptive: {beta: 0.5, scale: 0.8}, throttled_initial: $time, pause_when_exhausted: true}
  - {retry_on: [$OutcomeSet, timeout], heed: $HeedMode}
Retry Hedge:
  - {budget: {aws: {capacity: 20, cost: 5, timeout_cost: 10, throttled_cost: 2}}}
  - {budget: {envoy: {share: 20%, min_concurrency: 1}}}
  - {budget: {grpc: {max_tokens: 4, token_ratio: 0.5}}}
  - {budget: {failure_rate: 50%, window: $time}}
  - {budget: {ratio: 50%, counts: $BudgetDeposit, ttl: 1s}}
  - {budget: {tokens: {capacity: 5, cost: 2, deposit: 0.5}}}
Hedge:
  - {all_failed: $AllFailed, heed_pushback: false}
  - {preset: $HedgeConfig}
Breaker:
  - {preset: $BreakerPreset}
  - {after_max_half_open: $AfterHalfOpen, max_half_open: $time, half_open_minimum: 1}
  - {BECOMES: {preset: $BreakerPreset, open_for: $time}}
  - {end_of_open: $EndOfOpen, late: $Late, released: $ReleasedMode}
  - {UNLESS: [consecutive], failure_rate: $ratio, opens: $Opens, judged: {every: $time}}
  - {UNLESS: [consecutive], failure_count: 1|2}
  - {failure_on: [$OutcomeSet], open_factor: 2, max_open_for: 500ms}
  - {slow_call: {longer_than: $time, rate: $ratio}}
RateLimit:
  - {BECOMES: {gcra: {rate: 50/s, burst: 2}, keys: 2}}
  - {BECOMES: {fixed_window: {limit: 4, window: $time}, cost: {lognormal: {mean: 2, cv: 1}}}}
  - {BECOMES: {sliding_window: {limit: 2, window: $time, kind: $SlidingKind, count_rejected: true|false}, max_wait: 0s|20ms}}
  - {BECOMES: {leaky_bucket: {rate: 100/s, capacity: 2}}}
  - {BECOMES: {cycles: {limit: 2, period: $time}, max_wait: 0s|20ms}}
Concurrency:
  - {BECOMES: {aimd: {initial: 2, min: 1}, scope: $Scope}}
  - {BECOMES: {gradient2: {initial: 2, min: 1}}}
  - {BECOMES: {vegas: {initial: 2, max: 10, alpha: 1, beta: 2, smoothing: 0.5}}}
  - {BECOMES: {gradient: {sample_interval: $time, min_rtt_interval: 200ms, min_rtt_requests: 3, min_concurrency: 1, max_concurrency: 5, buffer: 10%, quantile: 0.9}}}
ClientThrottle:
  - {failure_on: [$OutcomeSet, error], scope: $Scope}
  - {BECOMES: {preset: $ThrottlePreset}}
Fallback:
  - {WHEN: ["call:"], degraded: false}

# Queues
MessageQueue:
  - {preset: $Preset}
  - {count_rejected: false, ack_timeout: $time, redelivery: 5ms}
  - {poison: 10%, poison_crashes: true}
  - {UNLESS: [exclusive], redeliver_at_timeout: true, redelivery: null, ack_timeout: $time}
  - {same_draws: true}
  - {UNLESS: [exclusive], discipline: $MessageOrder}
  - {redelivery: {initial: 2ms, factor: 3}}
Producer:
  - {delivery_timeout: 200ms, partitioner: $Partitioner}
Rebalance:
  - {protocol: eager}

# Changes
Push:
  - {WHEN: ["set:"], strategy: {rolling: {batch: 1, pause: $time}}}
  - {WHEN: ["set:"], strategy: {canary: {share: 30%, for: $time}}}
  - {WHEN: ["set:"], rollback: {mode: automatic, detect: {error_rate: 10%, over: 100ms, minimum: 2}}}
  - {WHEN: ["set:"], strategy: {canary: {for: $time}}, rollback: {mode: automatic, detect: {latency: {p50: 2ms}, over: 100ms, minimum: 2}}}
Canary:
  - {traffic: $ratio}
Rollback:
  - {after: null, at: 250ms}
  - {verify: {for: 20ms, interval: 5ms}, attempts: 1|3}
Detect:
  - {latency: {p90: 20ms, p95: 50ms, p99: 200ms}}
