run: {duration: 2m, warmup: 10s}
slo: {availability: 99.9%}
policies: {t: [{timeout: 1s}]}
services:
  db:
    instances: 2
    workers: 500
    replication: {protocol: standby, promotion: 30s}
    endpoints: {insert: [{compute: 2ms}]}
  other: {workers: 500, endpoints: {ping: [{compute: 1ms}]}}
workloads:
  users: {target: db.insert, policy: t, arrivals: {poisson: {rate: 40/s}}}
  pings: {target: other.ping, arrivals: {poisson: {rate: 4000/s}}}
scenarios:
  dies: {faults: [{at: 30s, crash: {leader: db, mode: blackhole}}]}
  fast: {set: {services.db.replication.promotion: 12s}}
