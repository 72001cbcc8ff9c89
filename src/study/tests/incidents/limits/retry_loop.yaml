run: {duration: 5m}
slo: {availability: 85%}
policies: {app: [{retry: {attempts: 4, backoff: 1s}}, {timeout: 8s}]}
services:
  feed: {instances: 2, workers: 6, endpoints: {list: [{call: archive.find}]}}
  archive: {stateful: true, workers: 3, endpoints: {find: [{compute: {exponential: {mean: 60ms}}}]}}
workloads:
  phones: {target: feed.list, policy: app, arrivals: {poisson: {rate: 25/s}}}
faults:
  - {at: 45s, for: 20s, slow: {service: archive, factor: 50}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'policies.app.retry.attempts 4 high')
