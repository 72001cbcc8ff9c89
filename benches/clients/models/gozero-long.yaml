run: {duration: 120s, warmup: 0s, replications: 20}
policies:
  p: [{preset: go_zero}]
services:
  s: {workers: 10000, endpoints: {e: [{wait: 800ms}]}}
workloads:
  w: {target: s.e, policy: p, arrivals: {poisson: {rate: 8/s}}}
faults: [{at: 20s, for: 60s, errors: {service: s, ratio: 70%}}]
