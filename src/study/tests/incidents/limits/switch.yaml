run: {duration: 5m}
slo: {availability: 99%, workloads: {reindex: {availability: none}}}
variables: {behind: {falls: 2/s}}
policies: {browser: [{timeout: 2s}]}
services:
  finder: {workers: 60, endpoints: {ask: [{if: behind, above: 40, then: [{call: origin.scan}], else: [{call: index.scan}]}]}}
  origin: {stateful: true, workers: 2, endpoints: {scan: [{compute: {exponential: {mean: 70ms}}}], touch: [{compute: 5ms}, {increase: behind, by: 2}]}}
  index: {instances: 2, workers: 3, endpoints: {scan: [{compute: {exponential: {mean: 70ms}}}]}}
workloads:
  visitors: {target: finder.ask, policy: browser, arrivals: {poisson: {rate: 45/s}}}
  reindex: {target: origin.touch, arrivals: {deterministic: {rate: [{at: 0s, rate: 0/s}, {at: 40s, rate: 2/s}, {at: 80s, rate: 0/s}]}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.finder.endpoints.ask.0.above 40 low')
