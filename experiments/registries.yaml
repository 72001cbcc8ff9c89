# Eureka, Consul and Kubernetes through a crash and a rolling restart.
#
# The crash takes only the process (`refuse`), or its whole machine (`blackhole`). Callers notice either after about 6 s with
# Consul, and after 4 minutes with Eureka. Kubernetes needs half a second for a process, but 50 s for a machine.
#
# With a `pre_stop` of 95 s the restart loses no request, so the difference between the two values is what the restart costs:
# 1.9 points of availability with Eureka, and nothing with the others.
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
