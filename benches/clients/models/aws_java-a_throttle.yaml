run: {duration: 70s, warmup: 0s, replications: 10}
policies:
  p: [{retry: {preset: aws_java}}]
services:
  s: {workers: 10000, admission: {rate_limit: {token_bucket: {rate: 15/s, burst: 15}}}, endpoints: {e: [{wait: 20ms}]}}
workloads:
  w: {target: s.e, policy: p, arrivals: {poisson: {rate: 10/s}}}
faults: [{at: 10s, for: 30s, surge: {workload: w, factor: 3}}]
