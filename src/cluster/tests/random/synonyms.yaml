# Two ways to say the same, by the names of their records in the schema. `templates.rs` explains the syntax.
# A record gets the patch `both`, and then either `one` or `other`.

a partition is a loss in both directions:
  record: Root
  one: {faults+: [{at: 70301us, for: $time, partition: {groups: [[$workload], [$service]]}}]}
  other:
    faults+:
      - {at: 70301us, for: $time, loss: {from: $workload, to: $service, ratio: 100%}}
      - {at: 70301us, for: $time, loss: {from: $service, to: $workload, ratio: 100%}}
a network's latency is a fault without an end:
  record: Root
  both: {network: null}
  one: {network: {within_zone: {latency: 1003us}, between_zones: {latency: 1003us}}}
  other: {faults+: [{at: 0s, latency: {add: 1003us}}]}
a link that loses everything is a fault without an end:
  record: Root
  both: {network: null}
  one: {network: {links: [{from: s0, to: $service, loss: 100%}]}}
  other: {faults+: [{at: 0s, loss: {from: s0, to: $service, ratio: 100%}}]}
a fault is its two halves:
  record: Root
  one: {faults+: [{at: 70301us, for: 80006us, errors: {service: $service, ratio: 100%}}]}
  other:
    faults+:
      - {at: 70301us, for: 40003us, errors: {service: $service, ratio: 100%}}
      - {at: 110304us, for: 40003us, errors: {service: $service, ratio: 100%}}
a fault covers a shorter one of its kind:
  record: Root
  both: {faults+: [{at: 70301us, for: 80ms, pause: {service: $service}}]}
  one: {}
  other: {faults+: [{at: 70302us, for: 40ms, pause: {service: $service}}]}
a crash covers a shorter one:
  record: Root
  both: {faults+: [{at: 70301us, for: 80ms, crash: {service: $service, mode: $CrashMode}}]}
  one: {}
  other: {faults+: [{at: 70301us, for: 40ms, crash: {service: $service, mode: $CrashMode}}]}
factors multiply:
  record: Root
  one: {faults+: [{at: 70301us, for: $time, slow: {service: $service, factor: 4}}]}
  other:
    faults+:
      - {at: 70301us, for: $time, slow: {service: $service, factor: 2}}
      - {at: 70301us, for: $time, slow: {service: $service, factor: 2}}
delays add up:
  record: Root
  one: {faults+: [{at: 70301us, for: $time, latency: {to: $service, add: 3ms}}]}
  other:
    faults+:
      - {at: 70301us, for: $time, latency: {to: $service, add: 1ms}}
      - {at: 70301us, for: $time, latency: {to: $service, add: 2ms}}
the whole share is all instances, if no new one starts:
  record: Root
  UNLESS: ["autoscale:", "deployments:", "stop:", "drain:", reschedule_after]
  one: {faults+: [{at: 70301us, for: $time, crash: {service: $service}}]}
  other: {faults+: [{at: 70301us, for: $time, crash: {service: $service, share: 100%}}]}
a fault of the only endpoint is one of its service:
  record: Root
  WHEN: ["db:"]
  one: {faults+: [{at: 70301us, for: $time, errors: {service: db, ratio: $ratio}}]}
  other: {faults+: [{at: 70301us, for: $time, errors: {service: db, endpoint: e0, ratio: $ratio}}]}
a bad config is a change that is taken back:
  record: Root
  UNLESS: ["config:"]
  one: {faults+: [{at: 70301us, for: 80ms, config: {set: {services.$service.workers: 7}}}]}
  other: {config: {pushes: [{at: 70301us, set: {services.$service.workers: 7}}, {at: 150301us, back_to: 0}]}}
a rollback is timed from the run or from its deployment:
  record: Root
  UNLESS: ["deployments:"]
  one: {deployments: [{service: $service, at: 70301us, change: {slow: 3}, rollback: {at: 150301us}}]}
  other: {deployments: [{service: $service, at: 70301us, change: {slow: 3}, rollback: {after: 80ms}}]}
a rate that never changes is a constant:
  record: Workload
  both: {batch: null, closed: null}
  one: {arrivals: {deterministic: {rate: 100/s}}}
  other: {arrivals: {deterministic: {rate: [{at: 0s, rate: 100/s}]}}}
a constant backoff does not grow:
  record: Retry
  UNLESS: [preset, implementation, decorrelated, polly]
  one: {backoff: $time}
  other: {backoff: {exponential: {initial: $time, factor: 1}}}
a token bucket is a GCRA:
  record: RateLimit
  one: {BECOMES: {token_bucket: {rate: 50/s, burst: 2}, max_wait: $time}}
  other: {BECOMES: {gcra: {rate: 50/s, burst: 2}, max_wait: $time}}
a bulkhead without a queue is a fixed limit:
  record: Layer
  one: {BECOMES: {bulkhead: {max_concurrent: 2, scope: $Scope}}}
  other: {BECOMES: {concurrency_limit: {fixed: 2, scope: $Scope}}}
one attempt is no retry:
  record: Layer
  one: {BECOMES: {retry: {attempts: 1}}}
  other: {BECOMES: {custom: {implementation: passes}}}
a refusal above a concurrency is a limit:
  record: Service
  # A limit also rejects the instance's own probes, periodic jobs and start-up steps, which `refuse` lets in.
  UNLESS: ["endpoint: ", "periodic:", "startup: {boot", "startup: {steps"]
  both: {admission: null, refuse: null}
  one: {admission: {concurrency_limit: {fixed: 3}}}
  other: {refuse: {concurrency: 2}}
a core for each worker is first come, first served:
  record: Service
  UNLESS: ["cores:", cpu, batching, contention, worker_growth, scheduling]
  both: {workers: 8}
  one: {}
  other: {cores: 8}
one connection is pick_first:
  record: Service
  one: {balancer: pick_first}
  other: {balancer: per_connection}
a queue that never overloads is first in, first out:
  record: Queue
  one: {discipline: fifo}
  other: {discipline: {adaptive_lifo: {target: 1h, interval: 1h}}}
a lifetime beyond the run is none:
  record: Pool
  one: {lifetime: null}
  other: {lifetime: 1h}
a list of one zone is that zone:
  record: Service
  one: {zone: $zone, zones: null}
  other: {zones: [$zone], zone: null}
a distribution without a range is a constant:
  record: ComputeStep
  one: {compute: $time}
  other: {compute: {uniform: {low: $time, high: $time}}}
an assumed value is that value:
  record: ComputeStep
  one: {compute: $time}
  other: {compute: {assumed: $time, between: [1ms, 1s]}}
equal branches are a list of them:
  record: ComputeStep
  one: {BECOMES: {parallel: {times: 2, steps: [compute: $time]}}}
  other: {BECOMES: {parallel: [[compute: $time], [compute: $time]]}}
postgres is XA with row locks:
  record: Transaction
  WHEN: ["protocol: xa"]
  one: {on_conflict: race, prepare_timeout: none}
  other: {preset: postgres, protocol: null, on_conflict: null, prepare_timeout: null}
