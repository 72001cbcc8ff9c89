run: {duration: 16m}
slo: {availability: 99%}
policies: {p: [{timeout: 2s}]}
services: {api: {workers: 4, endpoints: {get: [{compute: 20ms}]}}}
workloads: {clocks: {target: api.get, policy: p, batch: {size: 1000, every: 5m, jitter: 1s}}}
