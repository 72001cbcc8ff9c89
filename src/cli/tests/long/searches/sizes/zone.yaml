# The fewest instances that survive a loss. Placement matters, and so does discovery.
#
# Derivation: with m live instances and a random balancer, each is an M/G/4/4 loss system with 8/m erlang
# (400/s x 20 ms), so the lost share is Erlang B(4, 8/m), whatever the distribution:
#   m = 5: 5.65 %   6: 3.51 %   7: 2.28 %   8: 1.54 %.      2.9 % may be lost, so 7 must be left.
# Instances go round-robin over 3 zones and 6 nodes: the fullest zone has ceil(n/3), the fullest node ceil(n/6).
# ANSWER: no loss 7; any one instance 8; any one node 9; any one zone 11 (state after the loss has been noticed).
# Traps: 10 instances survive the loss of zone b or c (7 left), but not of a (6 left): try every zone.
# In the scenario `static` callers keep calling the dead third: NO number survives a zone, and `size` must say so.
name: size-zone
run: {duration: 5m, warmup: 10s}
slo: {availability: 97.1%}
zones: {a: {nodes: 2}, b: {nodes: 2}, c: {nodes: 2}}
services:
  api:
    instances: 6
    workers: 4
    queue: {capacity: 0}
    balancer: random
    discovery: {health_check: {interval: 1s}}
    endpoints: {get: [{compute: {lognormal: {mean: 20ms, cv: 1}}}]}
workloads:
  users: {target: api.get, arrivals: {poisson: {rate: 400/s}}}
scenarios:
  static: {set: {services.api.discovery: static}}
