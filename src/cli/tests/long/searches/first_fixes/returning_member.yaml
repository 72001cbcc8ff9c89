run: {duration: 2m, warmup: 10s}
slo: {availability: 99%}
policies:
  quick: [{timeout: 1s}]
services:
  ledger:
    instances: 3
    workers: 16
    threading: async
    replication: {protocol: raft, heartbeat: 100ms, election_timeout: {uniform: {low: 1s, high: 2s}}}
    endpoints: {book: [{replicate: 1}]}
workloads:
  tills: {target: ledger.book, policy: quick, arrivals: {poisson: {rate: 10/s}}}
faults:
  - {mtbf: 12s, mttr: 5s, partition: {groups: [[ledger-2], [ledger-1, ledger-3]]}}
