run: {duration: 2m, warmup: 25s}
slo: {availability: 99.9%}
stores: {rules: {owner: flags}}
policies:
  ask: [{retry: {attempts: 2, another: true}}, {timeout: 2s}]
services:
  kiosk: {workers: 200, endpoints: {open: [{call: flags.get, policy: ask}]}}
  flags:
    instances: 3
    workers: 16
    threading: async
    replication: {protocol: raft, preset: consul}
    endpoints: {get: [{read: rules.all}, {compute: 1ms}]}
workloads:
  guests: {target: kiosk.open, arrivals: {poisson: {rate: 10/s}}}
faults:
  - {at: 40s, for: 30s, crash: {leader: flags}}
