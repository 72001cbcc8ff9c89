# A shop's database serves 400 queries a second. For 20 s, a crawler sends five times its usual load to `search`, which
# shares that database with `checkout`.
#
# What it shows: a rate limit fails the crawler's extra requests at once, so that the buyers' succeed. Without it, the database's
# queue fills with queries whose callers have given up, and buyers fail too.
#
# With the option `governor`, that crate's own code decides about every call, and the result is the same.
#
# The numbers are plausible, not measured.
#
# Try
#   stormglass run models/rate_limit.yaml --scenario 'no limit'
#   stormglass run models/rate_limit.yaml --scenario governor
name: rate_limit
run: {duration: 90s}
slo: {workloads: {buyers: {availability: 99.9%}}}

policies:
  query: [timeout: 1s]
  limited:
    - rate_limit: {gcra: {rate: 200/s, burst: 20}}
    - timeout: 1s

services:
  search:
    workers: 500
    endpoint_kinds: {find: read}
    endpoints: {find: [{call: db.query, policy: limited}]}
  checkout:
    workers: 100
    endpoints: {pay: [{call: db.query, policy: query}]}
  db:
    workers: 4
    stateful: true
    endpoints: {query: [{compute: {exponential: {mean: 10ms}}}]}

workloads:
  crawler: {target: search.find, arrivals: {poisson: {rate: 100/s}}}
  buyers: {target: checkout.pay, arrivals: {poisson: {rate: 50/s}}}

faults:
  - {at: 30s, for: 20s, surge: {workload: crawler, factor: 5}}

decisions:
  limit:
    question: Does the client's rate limit protect the database?
    today: limit
    options:
      no limit: {policies.limited.rate_limit: null}
      governor: {policies.limited.rate_limit.implementation: governor}
