run: {duration: 50s, warmup: 0s, replications: 20}
policies:
  p: [{preset: kratos}]
services:
  s: {workers: 10000, endpoints: {e: [{wait: 5ms}]}}
workloads:
  w: {target: s.e, policy: p, arrivals: {poisson: {rate: 300/s}}}
faults: [{at: 10s, for: 5s, errors: {service: s, ratio: 90%}}]
