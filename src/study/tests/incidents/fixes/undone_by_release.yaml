# A change that a release undoes says so.
run: {duration: 20s}
slo: {availability: 99%}
services:
  web: {endpoints: {get: [call: far.get]}}
  far: {external: true, endpoint_kinds: {get: read}, endpoints: {get: [fail: 20%]}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}
deployments: [{service: web, at: 10s, change: {set: {services.web.endpoints.get: [compute: 1ms, call: far.get]}}}]

#> fixes fallback
#= length(fixes) > `0`
#~ a later release
