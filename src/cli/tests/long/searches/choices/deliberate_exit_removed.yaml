run: {duration: 2m}
slo: {availability: 95%}
policies: {renew: [{timeout: 10s}, {retry: {attempts: 100, backoff: 2s}}]}
services:
  store: {stateful: true, workers: 9, endpoints: {lease: [{compute: 5ms}]}}
  leader:
    workers: 30
    periodic: {renew: 2s}
    startup: 40s
    endpoints:
      renew: [{try: [{call: store.lease, policy: renew}], fallback: [{crash: 100%}]}]
      serve: [{compute: 5ms}]
workloads:
  users: {target: leader.serve, arrivals: {poisson: {rate: 5/s}}}
faults: [{at: 20s, for: 15s, crash: {service: store}}]
