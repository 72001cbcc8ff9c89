# Each push is blamed for the endpoint that it breaks.
# Ten requests a second fail at one endpoint for 8 s, and at the other for 4 s.
run: {duration: 10s}
services: {auth: {endpoints: {a: [compute: 1ms, fail: 0%], b: [compute: 1ms, fail: 0%]}}}
workloads:
  a: {target: auth.a, arrivals: {deterministic: {rate: 10/s}}}
  b: {target: auth.b, arrivals: {deterministic: {rate: 10/s}}}
config:
  pushes:
    - {at: 2050ms, set: {services.auth.endpoints.a.1.fail: 100%}}
    - {at: 6050ms, set: {services.auth.endpoints.b.1.fail: 100%}}

#> explain
#= bursts[0].roots[*].key == ['config.pushes.0', 'config.pushes.1'] && length(bursts[0].roots) == `2`
#= bursts[0].roots[0].failed | @ >= `79` && @ <= `81`
#= bursts[0].roots[1].failed | @ >= `39` && @ <= `41`
