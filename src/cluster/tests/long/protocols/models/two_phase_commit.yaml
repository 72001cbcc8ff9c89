# One transaction of one resource manager that begins it, `first`, and others; a message takes 1 ms.
# The others, as many as there are instances of `rm`, are named in turn. Work takes no time.
name: two_phase_commit
run: {duration: 10s}
network: {within_zone: {latency: 1ms}}
services:
  first:
    threading: async
    endpoints:
      begin: [{transaction: {protocol: two_phase_commit, participants: [first.work, rm.work], force: 0s}}]
      work: []
  rm: {instances: 1, balancer: round_robin, endpoints: {work: []}}
  tm: {endpoints: {none: []}}
workloads:
  client: {target: first.begin, batch: {size: 1}}
