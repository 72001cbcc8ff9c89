run: {duration: 2m}
slo: {availability: 99%}
policies: {quick: [{timeout: 1s}]}
services:
  ledger: {instances: 2, workers: 20, replication: {preset: sentinel, down_after: 45s}, endpoints: {put: [{compute: 1ms}]}}
workloads:
  tills: {target: ledger.put, policy: quick, arrivals: {poisson: {rate: 25/s}}}
faults:
  - {at: 40s, for: 9s, pause: {leader: ledger}}

#> advice
#= diagnosis.incidents[0].limits[0].key == 'replication.down_after'
