# New instances are five times as slow for a minute, and get their full share at once.
run: {duration: 3m}
slo: {availability: 99.5%}
policies: {rpc: [{timeout: 1s}]}
services:
  front: {workers: 400, endpoints: {page: [{call: back.get, policy: rpc}]}}
  back:
    instances: 4
    workers: 200
    cores: 1
    warm_up: {for: 60s, slow: 5}
    endpoints: {get: [{compute: 35ms}]}
workloads:
  users: {target: front.page, arrivals: {poisson: {rate: 40/s}}}
deployments: [{service: back, at: 10s, strategy: {rolling: {batch: 1, pause: 65s}}}]

#> advice
#= contains(fixes[?holds].ids[], 'slow_start') && !contains(fixes[:2].ids[], 'raise:timeout')
