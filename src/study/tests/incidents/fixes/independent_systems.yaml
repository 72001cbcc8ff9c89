# Luck is not shown as the gain of a change.
# The two systems share nothing, so a change in one gains the other nothing. The second one writes, and gets no fallback.
run: {duration: 10s}
slo: {availability: 99%}
services:
  one: {endpoints: {get: [call: x.get]}}
  two: {endpoints: {get: [call: y.get]}}
  x: {external: true, endpoint_kinds: {get: read}, endpoints: {get: [fail: 4%]}}
  y: {external: true, endpoint_kinds: {get: write}, endpoints: {get: [fail: 4%]}}
workloads:
  a: {target: one.get, arrivals: {poisson: {rate: 40/s}}}
  b: {target: two.get, arrivals: {poisson: {rate: 40/s}}}

#> fixes fallback
#= length(fixes) == `1` && fixes[0].figures[0].unchanged != `true` && fixes[0].figures[1].unchanged
