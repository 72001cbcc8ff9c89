# A participant that is in doubt for a fixed time, one second: so long takes its vote to the
# coordinator, and everything else is there at once. The coordinator crashes and is repaired at random.
# Participants in doubt ask every 50 ms.
name: two_phase_blocking
run: {duration: 8000s, seed: 9, replications: 16}
network:
  links:
    - {from: rm, to: tm, latency: 1s}
services:
  app:
    threading: async
    endpoints:
      begin: [{transaction: {protocol: two_phase_commit, participants: [rm.work], coordinator: tm, prepare_timeout: 1h, retry_interval: 50ms}}]
  rm: {endpoints: {work: []}}
  tm: {endpoints: {none: []}}
workloads:
  client: {target: app.begin, closed: {users: 1, think: {exponential: {mean: 1s}}}}
faults:
  - {mtbf: {exponential: {mean: 5s}}, mttr: {exponential: {mean: 5s}}, crash: {service: tm}}
