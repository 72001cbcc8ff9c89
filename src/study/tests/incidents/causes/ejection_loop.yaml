# Each instance that returns gets all calls, and is ejected again.
run: {duration: 90s}
slo: {availability: 95%}
policies: {rpc: [{timeout: 500ms}]}
services:
  front: {workers: 8, threading: async, endpoints: {search: [{call: rank.score, policy: rpc}]}}
  rank:
    instances: 6
    workers: 2
    balancer: round_robin
    outlier_ejection: {interval: 1s, base_ejection_time: 10s, max_ejection_time: 30s, max_ejection: 100%, panic_threshold: 0%, success_rate: none}
    endpoints: {score: [{compute: {lognormal: {p50: 80ms, p99: 160ms}}}]}
workloads:
  users: {target: front.search, arrivals: {poisson: {rate: 120/s}}}
faults: [{at: 5s, for: 8s, pause: {service: rank, share: 50%}}]

#> diagnose
#= diagnosis.incidents[0].made_worse[?mechanism == 'ejection'] | [0].share > `0.8`
