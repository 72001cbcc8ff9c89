# A client of gRPC-Go 1.83.0 calls a name with a TTL of 5 s. The primary's machine is lost, and 15 s later the name stands
# for the standby.
name: grpc_dns
run: {duration: 180s, warmup: 0s, seed: 1, replications: 10}
policies: {call: [deadline: 1s]}
services:
  db:
    instances: 2
    replication: {protocol: standby, promotion: 15s}
    discovery: {dns: {ttl: 5s}}
    balancer: {preset: grpc}
    endpoints: {set: [compute: 1ms]}
workloads:
  clients: {target: db.set, policy: call, arrivals: {deterministic: {rate: 5/s}}}
faults:
  - {at: 35150ms, crash: {leader: db, mode: blackhole}}
