# Two services share their settings by an alias.
run: {duration: 10s, warmup: 1s}
slo: {availability: 99%, latency: {p99: 300ms}}
policies: {p: [{timeout: 1s}]}
services:
  api: &base
    instances: 6
    workers: 2
    endpoints: {get: [{compute: 50ms}]}
  other: *base
workloads:
  users: {target: api.get, policy: p, arrivals: {poisson: {rate: 50/s}}}
  few: {target: other.get, policy: p, arrivals: {poisson: {rate: 10/s}}}
