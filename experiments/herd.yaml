# The herd effect of old load information (M. Mitzenmacher, "How useful is old information?", 2000).
#
# 20 queues are 90 % utilized, and a request takes 1 s. A board shows their lengths, and is renewed every `period`. Each request goes
# to the shortest of `choices` random queues, by that board. With one choice, the mean latency is 10 s.
#
# With fresh information, it is best to look at all queues. With old information, all requests rush to the
# same few, which is soon worse than not looking at all. With the oldest information, two choices are the
# best of these. The worst cells swing so slowly that they get a warning about their warm-up.
#
# The balancer is a plugin in Python:
#   stormglass sweep experiments/herd.yaml --plugin 'old_load=python3 plugins/old_load.py'
name: herd
model: ../models/mm1.yaml
set:
  run: {duration: 2000s, warmup: 500s}
  services.server.instances: 20
  services.server.endpoints.serve.0.compute.exponential.mean: 1s
  services.server.balancer: {custom: {implementation: old_load, with: {choices: 2, period: 0s}}}
  workloads.customers.arrivals.poisson.rate: 18/s
vary:
  services.server.balancer.custom.with.choices: [1, 2, 3, 20]
  services.server.balancer.custom.with.period: [0s, 2s, 5s, 10s, 20s]
conditions: [services.server.balancer.custom.with.period]
replications: 4
metrics: [customers.latency.mean]
figure:
  x: services.server.balancer.custom.with.period
  lines: services.server.balancer.custom.with.choices
  y_scale: log
  labels:
    services.server.balancer.custom.with.period: Update period
    services.server.balancer.custom.with.choices: Choices
    customers.latency.mean: Mean latency
