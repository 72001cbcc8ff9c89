run: {duration: 4m}
slo: {availability: 97%}
policies: {quick: [{timeout: 2s}]}
services:
  desk: {instances: 5, workers: 30, endpoints: {book: [{call: ledger.put, policy: quick}]}}
  ledger: {instances: 2, workers: 20, replication: {protocol: standby, promotion: 3s}, discovery: {dns: {ttl: 50s}}, endpoints: {put: [{compute: 1ms}]}}
workloads:
  tills: {target: desk.book, arrivals: {poisson: {rate: 25/s}}}
faults:
  - {at: 70s, for: 5s, pause: {leader: ledger}}

# A pause of 5 s outlasts the 3 s of `promotion`. The key is tried in both directions.
#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.ledger.replication.promotion 3s low')
#= contains(fixes[?holds].ids[], 'raise:replication.promotion')

# With a standby, an endpoint outside of `read_only` writes, and gets no cache or fallback.
#> advice
#+ slo.availability=99.99%
#= !contains(fixes[].ids[], 'cache') && !contains(fixes[].ids[], 'fallback')
