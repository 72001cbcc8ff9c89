# No call fails, but the breaker counts those that the kiosk cancels.
run: {duration: 40s}
slo: {workloads: {analysts: {availability: 99%}}}
policies:
  leaves: [{timeout: 200ms}]
  query: [{circuit_breaker: {window: {consecutive: 5}, minimum_calls: 1, open_for: 5s, half_open_calls: 1, released: fails}}]
services:
  gateway: {workers: 4, threading: async, abandoned: cancel, endpoints: {query: [{call: db.select, policy: query}]}}
  db: {stateful: true, workers: 64, endpoints: {select: [{compute: 400ms}]}}
workloads:
  analysts: {target: gateway.query, arrivals: {poisson: {rate: 5/s}}}
  kiosk: {target: gateway.query, policy: leaves, batch: {size: 12, at: 10s, every: 15s}}

#> diagnose
#= contains(diagnosis.incidents[0].limits[].key, 'circuit_breaker.released')
#~ calls that are cancelled
