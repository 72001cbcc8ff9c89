# A client of gRPC-Go 1.83.2 with `round_robin` and a timeout of 1 s. One of three back ends is killed for 30 s. The
# changes in cases.csv give the scenarios of the same names in benches/servers/grpc.
name: grpc
run: {duration: 90s, warmup: 0s, seed: 1, replications: 20}
policies:
  channel: [{deadline: 1s}]
services:
  client: {workers: 10000, endpoints: {get: [{call: stock.get, policy: channel}]}}
  stock:
    instances: 3
    workers: 10000
    balancer: {round_robin: {}, preset: grpc}
    endpoints: {get: [{compute: {lognormal: {p50: 30ms, p99: 120ms}}}]}
workloads:
  clients: {target: client.get, arrivals: {poisson: {rate: 40/s}}}
faults:
  - {at: 15s, for: 30s, crash: {instance: stock-1}}
