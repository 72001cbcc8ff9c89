# A request waits for the slowest of a hundred leaves. The survival of a leaf's time is 0.02 at 10 ms,
# 0.00316 at 69 ms and 0.00001 at 1800 ms, a straight line between them on a log-log scale; after 10 ms a
# second copy is sent where `policies.leaf` says so.
name: hedge
run: {duration: 230s, warmup: 0s, seed: 33, replications: 16}
policies:
  leaf: []
services:
  front:
    threading: async
    endpoints:
      ask:
        - parallel:
            - &leaf [{call: leaf.serve, policy: leaf}]
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
            - *leaf
  leaf:
    instances: 2
    threading: async
    endpoints:
      serve:
        - wait:
            mixture:
              - {weight: 0.98, value: {uniform: {low: 1ms, high: 10ms}}}
              - {weight: 0.01684, value: {pareto: {minimum: 10ms, shape: 0.955288528, maximum: 69ms}}}
              - {weight: 0.00315, value: {pareto: {minimum: 69ms, shape: 1.764788027, maximum: 1800ms}}}
              - {weight: 0.00001, value: 1801ms}
workloads:
  users: {target: front.ask, arrivals: {poisson: {rate: 100/s}}}
