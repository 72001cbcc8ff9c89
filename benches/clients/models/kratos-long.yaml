run: {duration: 130s, warmup: 0s, replications: 20}
policies:
  p: [{preset: kratos}]
services:
  s: {workers: 10000, endpoints: {e: [{wait: 400ms}]}}
workloads:
  w: {target: s.e, policy: p, arrivals: {poisson: {rate: 80/s}}}
faults: [{at: 15s, for: 50s, errors: {service: s, ratio: 65%}}]
