# A callback needs a free worker: with fewer workers than users, all users hang within hours.
name: crm-callback
run: {duration: 2m, warmup: 10s, seed: 14}
slo: {availability: 99%, latency: {p99: 1s}}
services:
  crm:
    workers: 32
    endpoints:
      open: [{compute: 20ms}, {call: rights.check}]
      owner: [{compute: 2ms}]
  rights: {workers: 32, endpoints: {check: [{compute: {exponential: {mean: 150ms}}}, {call: crm.owner}]}}
workloads: {agents: {target: crm.open, closed: {users: 12, think: {exponential: {mean: 1s}}}}}
