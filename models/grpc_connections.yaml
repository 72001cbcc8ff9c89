# gRPC behind a layer-4 balancer: forty gateways call the prices of a shop, and each keeps a single connection. The
# balancer, such as a Kubernetes Service, chooses an instance for the connection, and all requests follow it. At 6 m the
# load doubles, and the autoscaler adds instances.
#
# What it shows: new instances get no load until connections age. The four old ones stay overloaded, and
# many requests fail, while the new ones idle. The autoscaler does not help: it uses the mean of all
# instances, which the idle ones keep at its target. Servers close connections after five minutes
# (MAX_CONNECTION_AGE). Those made at the start end at about 5 m, before there is anything new, and their
# successors at about 10 m: only then do requests reach the new instances, and most failures stop.
#
# The numbers are invented. By default, gRPC has no MAX_CONNECTION_AGE, and connections never end. A short one helps
# sooner, but forty connections never spread evenly, and some instances are overloaded by chance. A balancer that
# chooses for each request, in the client or in a proxy, has neither problem.
#
# Try
#   stormglass run models/grpc_connections.yaml --set services.prices.balancer=pick_first       # gRPC's default
#   stormglass run models/grpc_connections.yaml --set services.prices.balancer.per_connection.lifetime=30s
#   stormglass run models/grpc_connections.yaml --set services.prices.balancer=round_robin      # for each request
name: grpc-connections
run: {duration: 15m, warmup: 1m, seed: 1}
slo: {availability: 99%, latency: {p99: 500ms}}

network: {within_zone: {latency: 300us}}

policies:
  patient: [{timeout: 1s}]

services:
  gateway:
    instances: 40
    workers: 200
    threading: async
    balancer: round_robin
    endpoints:
      show: [{compute: 1ms}, {call: prices.get, policy: patient}]
  prices:
    instances: 4
    workers: 4
    queue: {capacity: 200}
    startup: 20s
    autoscale: {min: 4, max: 12, utilization: 60%}
    balancer: {per_connection: {lifetime: 5m}}
    endpoint_kinds: {get: read}
    endpoints:
      get: [{compute: {exponential: {mean: 40ms}}}]

workloads:
  shoppers:
    target: gateway.show
    arrivals: {poisson: {rate: [{at: 0s, rate: 200/s}, {at: 6m, rate: 400/s}]}}
