# One transaction after the other, all messages independent and exponential with a mean of 1 ms: the
# coordinator, where it begins, has decided when the last of its participants' votes is there.
name: two_phase_latency
run: {duration: 200s, seed: 5, replications: 16}
network: {within_zone: {latency: {exponential: {mean: 1ms}}}}
services:
  tm:
    threading: async
    endpoints:
      begin: [{transaction: {protocol: two_phase_commit, participants: [rm.work], prepare_timeout: 1h, retry_interval: 1h}}]
  rm: {instances: 1, balancer: round_robin, endpoints: {work: []}}
workloads:
  client: {target: tm.begin, arrivals: {deterministic: {rate: 10/s}}}
