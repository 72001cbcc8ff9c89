run: {duration: 4m}
slo: {availability: 99.5%}
services:
  directory: {endpoints: {ping: []}}
  portal: {workers: 40, endpoints: {view: [{call: tariffs.lookup}]}}
  tariffs:
    instances: 5
    workers: 10
    discovery: {lease: {registry: directory, heartbeat: 4s, expiry: 10s, eviction: 2s, response_cache: 0s, refresh: 3s, self_preservation: 0}}
    endpoints: {lookup: [{compute: 6ms}]}
workloads:
  guests: {target: portal.view, arrivals: {poisson: {rate: 35/s}}}
faults:
  - {at: 90s, for: 38s, partition: {groups: [[tariffs], [directory]]}}

# A longer lease outlasts this partition, and keeps a dead instance for longer.
#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.tariffs.discovery.lease.expiry 10s low')
#= fixes[0].ids == ['raise:discovery.lease.expiry'] && fixes[0].holds && length(fixes[0].drawbacks) > `0`
