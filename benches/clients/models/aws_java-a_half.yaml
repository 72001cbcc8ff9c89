run: {duration: 70s, warmup: 0s, replications: 10}
policies:
  p: [{retry: {preset: aws_java}}]
services:
  s: {workers: 10000, endpoints: {e: [{wait: 20ms}]}}
workloads:
  w: {target: s.e, policy: p, arrivals: {poisson: {rate: 20/s}}}
faults: [{at: 10s, for: 30s, errors: {service: s, ratio: 50%}}]
