# Luck is not shown as the gain of a change.
# The two systems share nothing, so a change in one gains the other nothing.
run: {duration: 10s}
slo: {availability: 99%}
services:
  one: {endpoints: {get: [call: x.get]}}
  two: {endpoints: {get: [call: y.get]}}
  x: {external: true, endpoints: {get: [fail: 4%]}}
  y: {external: true, endpoints: {get: [fail: 4%]}}
workloads:
  a: {target: one.get, arrivals: {poisson: {rate: 40/s}}}
  b: {target: two.get, arrivals: {poisson: {rate: 40/s}}}

#> fixes cache
#= search.reworks[?settings."services.one.endpoints.get.0"] | [0].figures[0].unchanged != `true` && [0].figures[1].unchanged
#~ cache the answers of `x.get`
