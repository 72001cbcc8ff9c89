run: {duration: 40m}
policies: {p: [{timeout: 3s}]}
services:
  api:
    instances: 4
    cores: 1
    workers: 50
    startup: 60s
    abandoned: cancel
    autoscale: {min: 2, max: 10, utilization: 50%}
    endpoints: {get: [{compute: {exponential: {mean: 200ms}}}]}
workloads: {u: {target: api.get, policy: p, arrivals: {mmpp: {states: [{rate: 9/s, hold: 9m}, {rate: 22/s, hold: 60s}]}}}}
