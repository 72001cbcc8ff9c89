# Calls of 20 minutes hold 50 workers on average, and none ends within the measured time.
run: {duration: 50m, warmup: 30m}
slo: {workloads: {lookups: {availability: 99.9%}}}
policies: {brief: [{timeout: 5s}]}
services:
  switchboard: {workers: 40, endpoints: {talk: [{wait: 20m}], lookup: [{compute: 3ms}]}}
workloads:
  callers: {target: switchboard.talk, arrivals: {poisson: {rate: 150/h}}}
  lookups: {target: switchboard.lookup, policy: brief, arrivals: {poisson: {rate: 1/s}}}
