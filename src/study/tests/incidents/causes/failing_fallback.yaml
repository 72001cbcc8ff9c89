# A fallback that fails keeps the first cause.
run: {duration: 10s}
services:
  app: {endpoints: {get: [{try: [call: db.get], fallback: [compute: 1ms, fail: 100%]}]}}
  db: {endpoints: {get: []}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 50/s}}}}
faults: [{at: 4s, for: 2s, crash: {service: db}}]

#> explain
#= bursts[0].roots[0].key == 'faults.0'
