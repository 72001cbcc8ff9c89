run: {duration: 5m}
slo: {availability: 85%}
zones: {east: {nodes: 1}, west: {nodes: 1}, north: {nodes: 1}}
policies: {quick: [{timeout: 1s}]}
services:
  desk: {zone: west, workers: 80, endpoints: {book: [{call: ledger.put, policy: quick}]}}
  ledger: {instances: 3, zones: [east, west, north], workers: 20, replication: {preset: patroni}, endpoints: {put: [{compute: 1ms}]}}
workloads:
  tills: {target: desk.book, arrivals: {poisson: {rate: 25/s}}}
faults:
  - {at: 40s, for: 4m, partition: {groups: [[zone:east], [zone:west, zone:north]]}}

# A write is lost only if the partition begins before the standby has it. No search can tell a fix for that from luck.
#> advice
#= search.tried == `0` && length(search.warnings) == `1` && fixes == `[]`

#> advice
#+ services.ledger.replication.lag=1ms
#+ slo={availability: 92%, groups: {ledger: {lost_writes: 1%}}}
#= diagnosis.incidents[0].limits[0] | contains([[path], rerun.along_with][], 'services.ledger.replication.ttl') && side == 'high'
