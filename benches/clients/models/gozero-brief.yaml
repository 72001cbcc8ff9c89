run: {duration: 40s, warmup: 0s, replications: 20}
policies:
  p: [{preset: go_zero}]
services:
  s: {workers: 10000, endpoints: {e: [{wait: 50ms}]}}
workloads:
  w: {target: s.e, policy: p, arrivals: {poisson: {rate: 200/s}}}
faults: [{at: 15s, for: 8s, errors: {service: s, ratio: 85%}}]
