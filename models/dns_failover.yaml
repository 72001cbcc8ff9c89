# A managed database fails over. Six pods keep ten connections each. At 2 m the primary crashes; it is back after 25 s,
# but read-only, and after 30 s the standby is promoted and gets the name.
#
# What it shows: the failover takes half a minute, but writes fail for much longer. The crash closes all
# connections. Those that a pod opens before it has looked up the new address go to the old primary, and stay
# there for their lifetime. A shorter TTL only helps as far as it closes that gap: here the old primary is
# back before the promotion, so even a TTL of 0 leaves connections on it. A shorter lifetime ends the failures
# sooner. A pool that closes its connections on the error recovers soonest, even with a long lifetime.
#
# The numbers are invented.
#
# Try
#   stormglass compare models/dns_failover.yaml
name: dns-failover
run: {duration: 15m, warmup: 1m, seed: 1}
slo: {availability: 85%}

services:
  app:
    instances: 6
    workers: 10
    endpoints:
      save: [{compute: 2ms}, {call: db.write}]
  db:
    instances: 2
    workers: 60
    replication: {protocol: standby, promotion: 30s}
    discovery: {dns: {ttl: 30s}}
    balancer: {per_connection: {connections: 10, lifetime: 10m}}
    stateful: true
    endpoint_kinds: {write: write}
    endpoints:
      write: [{compute: {exponential: {mean: 5ms}}}]

workloads:
  users: {target: app.save, arrivals: {poisson: {rate: 6/s}}}

faults:
  - {at: 2m, for: 25s, crash: {leader: db}}

decisions:
  reconnect:
    question: How should clients find the new primary?
    options:
      short_ttl: {services.db.discovery.dns.ttl: 1s}
      short_lifetime: {services.db.balancer.per_connection.lifetime: 1m}
      both: {services.db.discovery.dns.ttl: 1s, services.db.balancer.per_connection.lifetime: 1m}
      close_on_error: {services.db.balancer.per_connection.close_on_read_only: true}
