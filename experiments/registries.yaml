# Eureka, Consul and Kubernetes through a crash and a rolling restart.
#
# The crash takes only the process (`refuse`), or its whole machine (`blackhole`). With Consul, callers notice either within
# seconds, and with Eureka after minutes. Kubernetes is the fastest for a process, but slower than Consul for a machine.
#
# With a `pre_stop` of 95 s the restart loses no request, so the difference between the two values is what
# the restart costs: it lowers the availability with Eureka, but not with the others.
name: registries
model: ../models/registries.yaml
vary:
  services.stock.discovery:
    Eureka: {preset: eureka, enable_self_preservation: false}
    Consul: {preset: consul}
    Kubernetes: kubernetes
  faults.0.crash.mode: [refuse, blackhole]
  services.stock.shutdown.pre_stop: [5s, 95s]
replications: 8
metrics: [users.availability, discovery.stock.down_detected.mean]
figure:
  labels:
    users.availability: availability
    discovery.stock.down_detected.mean: time to notice
