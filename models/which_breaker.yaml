# Which circuit breaker? A caller serves two pages: one asks the callee, the other does not. At 1 m the callee
# takes 25 times as long, for 70 s. Its 16 workers then manage 25 requests a second, and 200 are asked for.
# Even of the requests that find no queue, half miss their timeout.
#
# What it shows: which requests a breaker protects, and what it costs. A request that waits for the callee
# holds one of the caller's 32 workers for half a second. Without a breaker all of them are soon held, and
# `bystanders`, which never need the callee, are refused. A breaker that opens frees the workers. The sooner
# it opens, the fewer bystanders notice. The longer it stays open, the longer `users` are refused though the
# callee works again: Resilience4j's defaults probe after 60 s, so `users` are still refused long after the
# fault has ended.
#
# The fault takes 26 % of the measured time (70 s of 270 s), and nearly all requests to the callee are lost
# then under any breaker. An availability SLO of 72 % leaves two points for what the breaker itself costs.
#
# The numbers are plausible, not measured: a lognormal of 20 ms with a tail for the callee, which has plenty
# of headroom without the fault, and exponential bookkeeping in the caller. The callee's queue is
# practically unbounded, and like most servers it also processes requests whose caller has given up.
#
# Try
#   stormglass compare models/which_breaker.yaml                     # the options below, side by side
#   stormglass run models/which_breaker.yaml --scenario hystrix
#   stormglass run models/which_breaker.yaml --set 'policies.guarded.circuit_breaker={window: {consecutive: 5}, open_for: 5s, implementation: failsafe}'
#       # the crate `failsafe`, which does not limit the number of probes
#   stormglass sweep experiments/which_breaker.yaml
name: which_breaker
run: {duration: 5m, warmup: 30s, seed: 7}
slo: {availability: 72%, latency: {p99: 200ms}}

policies:                         # outermost layer first
  guarded:
    - circuit_breaker: {preset: resilience4j}
    - timeout: 500ms
  patient:
    - timeout: 2s

services:
  caller:
    instances: 2                  # each has a breaker of its own
    workers: 32
    queue: {capacity: 100}
    balancer: round_robin
    endpoint_kinds: {page: read}
    endpoints:
      ask:
        - compute: {exponential: {mean: 2ms}}
        - call: callee.work
          policy: guarded
      page:
        - compute: {exponential: {mean: 5ms}}
  callee:
    instances: 2
    workers: 8
    queue: {capacity: 2000}
    balancer: round_robin
    endpoint_kinds: {work: read}
    endpoints:
      work: [{compute: {lognormal: {p50: 20ms, p99: 100ms}}}]

workloads:
  users: {target: caller.ask, policy: patient, arrivals: {poisson: {rate: 200/s}}}
  bystanders: {target: caller.page, policy: patient, arrivals: {poisson: {rate: 200/s}}}

faults:
  - {at: 1m, for: 70s, slow: {service: callee, factor: 25}}

decisions:
  breaker:
    question: Which circuit breaker suits us?
    today: resilience4j
    options:
      no breaker: {policies.guarded.circuit_breaker: null}
      polly: {policies.guarded.circuit_breaker: {preset: polly}}
      hystrix: {policies.guarded.circuit_breaker: {preset: hystrix}}
      five in a row: {policies.guarded.circuit_breaker: {window: {consecutive: 5}, open_for: 5s, half_open_calls: 1}}
