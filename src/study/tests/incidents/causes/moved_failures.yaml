# Failures at a new place belong to the change that led there.
# The push moves the failures from one service to another, and their number stays the same.
run: {duration: 20s}
services:
  app: {endpoints: {get: [call: old.get]}}
  old: {endpoints: {get: []}}
  new: {endpoints: {get: [fail: 100%]}}
workloads: {u: {target: app.get, arrivals: {deterministic: {rate: 50/s}}}}
faults: [{at: 10.01s, errors: {service: old, ratio: 100%}}]
config: {pushes: [{at: 15.01s, set: {services.app.endpoints.get: [call: new.get]}}]}

#> explain
#= bursts[0].roots[?key == 'faults.0'].failed == [`250`]
