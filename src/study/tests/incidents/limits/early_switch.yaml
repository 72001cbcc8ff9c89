run: {duration: 3m}
slo: {availability: 99%}
policies: {browser: [{timeout: 2s}]}
services:
  door: {workers: 2, threading: async, endpoints: {pass: [{call: old_hall.serve}]}}
  old_hall: {instances: 6, endpoints: {serve: [{compute: 60ms}]}}
  new_hall: {instances: 2, startup: 25s, autoscale: {min: 2, max: 6, metrics: []}, endpoints: {serve: [{compute: 60ms}]}}
workloads:
  crowd: {target: door.pass, policy: browser, arrivals: {poisson: {rate: 65/s}}}
config:
  pushes:
    - {at: 30s, set: {services.new_hall.instances: 6}}
    - {at: 35s, set: {services.door.endpoints.pass: [{call: new_hall.serve}]}}

# The switch comes 20 s before the new instances are ready.
#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.new_hall.startup 25s high')
#= keys(fixes[0].settings) == ['config.pushes.1.at']
