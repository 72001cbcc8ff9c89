# One bad tenant: 1,000 customers share eight instances. Another one floods them with exports, which would keep 40
# workers busy; there are 32. Each customer may use two instances, drawn for it (shuffle sharding), and retries at the
# other one.
#
# What it shows: the flood stays on two instances. Of the 28 pairs of instances, one is the same as the bad tenant's,
# so one customer in 28 is hurt (3.6 %). Without the retry, so is every customer that shares one instance with it.
# Without shards, nearly all are. A fair queue protects everyone: a customer waits for at most one more export.
#
# The numbers are invented. Each replication draws the shards anew.
#
# Try
#   stormglass compare models/bad_tenant.yaml
#   stormglass run models/bad_tenant.yaml --set services.api.instances=16      # one in 120
name: bad-tenant
run: {duration: 1m, warmup: 5s, seed: 1, replications: 8}
slo:
  availability: 99%
  workloads: {flood: {availability: none}}

policies:
  client:
    - retry: {attempts: 2, backoff: 0s, retry_on: [timeout, rejected], another: true}
    - timeout: 300ms

services:
  api:
    instances: 8
    workers: 4
    queue: {capacity: 20}
    balancer: {shuffle_shard: {size: 2}}
    endpoint_kinds: {get: read, export: read}
    endpoints:
      get: [{compute: 10ms}]
      export: [{compute: 100ms}]

workloads:
  customers: {target: api.get, policy: client, keys: {count: 1000}, arrivals: {poisson: {rate: 200/s}}}
  flood: {target: api.export, arrivals: {poisson: {rate: 400/s}}}

decisions:
  isolation:
    question: What protects the other tenants from a noisy one?
    today: shuffle shards
    options:
      no_retry: {policies.client.retry.attempts: 1}
      no_shards: {services.api.balancer: random}
      fair: {services.api.balancer: random, services.api.queue.discipline: fair}
