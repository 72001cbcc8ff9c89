# A push is not blamed for the calls of other endpoints.
run: {duration: 10s}
services:
  app: {endpoints: {get: [call: db.get], other: [wait: 1ms]}}
  db: {endpoints: {get: [fail: 50%]}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 50/s}}}}
config: {pushes: [{at: 1ms, set: {services.app.endpoints.other: [wait: 2ms]}}]}

#> explain
#= bursts[0].roots[0].label == 'db fails by itself'

#> explain
#+ config.pushes.0.set={services.app.endpoints.other: [call: db.get]}
#= bursts[0].roots[0].kind == 'handler'

#> explain
#+ config.pushes.0.set={services.app.endpoints.other: [fail: 10%]}
#= bursts[0].roots[0].kind == 'handler'
