# A lasting step of the load is no burst.
run: {duration: 60s}
policies: {c: [timeout: 1s]}
services:
  api: {workers: 4, endpoints: {get: [compute: 100ms]}}
workloads: {u: {target: api.get, policy: c, arrivals: {poisson: {rate: [{at: 0s, rate: 10/s}, {at: 50s, rate: 200/s}]}}}}

#> explain
#= bursts[0].roots[0].kind == 'capacity'
