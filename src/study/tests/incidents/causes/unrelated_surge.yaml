# A workload is not blamed for a service that its endpoint never calls.
run: {duration: 60s}
policies: {c: [timeout: 1s]}
services:
  api: {workers: 999, endpoints: {get: [call: db.q], other: []}}
  db: {workers: 1, endpoints: {q: [compute: 100ms]}}
workloads:
  u: {target: api.get, policy: c, arrivals: {poisson: {rate: 15/s}}}
  v: {target: api.other, arrivals: {poisson: {rate: 5/s}}}
faults: [{at: 1s, surge: {workload: v, factor: 3}}]

#> explain
#= bursts[0].roots[0].label == 'overload at db'
