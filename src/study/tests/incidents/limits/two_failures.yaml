run: {duration: 5m}
slo: {availability: 99.999%}
policies: {browser: [{timeout: 1500ms}]}
services:
  finder: {workers: 6, endpoints: {ask: [{compute: {exponential: {mean: 70ms}}}]}}
workloads:
  visitors: {target: finder.ask, policy: browser, arrivals: {poisson: {rate: [{at: 0s, rate: 55/s}, {at: 60s, rate: 120/s}, {at: 63s, rate: 55/s}]}}}

# A pushed value replaces that of the service.
#> advice
#+ config={pushes: [{at: 20s, set: {services.finder.workers: 1}}]}
#+ run.duration=50s
#= diagnosis.incidents[0].limits[0].[path, value] == ['config.pushes.0.set.services.finder.workers', '1']
#= !contains(diagnosis.incidents[0].limits[].path, 'services.finder.workers')
