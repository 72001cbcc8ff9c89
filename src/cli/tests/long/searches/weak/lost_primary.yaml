run: {duration: 5m}
slo: {availability: 90%}
policies: {command: [{timeout: 1s}]}
services:
  db:
    instances: 2
    replication: {protocol: standby, promotion: 15s}
    discovery: {dns: {ttl: 5s}}
    balancer: {per_connection: {connections: 1, close_on_read_only: true}}
    endpoints: {set: [{compute: 1ms}]}
workloads:
  users: {target: db.set, policy: command, arrivals: {poisson: {rate: 10/s}}}
