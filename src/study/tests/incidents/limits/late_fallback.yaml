run: {duration: 4m}
slo: {availability: 99%}
policies:
  browser: [{timeout: 12s}]
  soft: [{fallback: {}}, {timeout: 3s}]
services:
  menu: {workers: 24, endpoints: {list: [{repeat: {times: 3, steps: [{call: ratings.get, policy: soft}]}}, {compute: 6ms}]}}
  ratings: {instances: 2, workers: 8, endpoints: {get: [{compute: 2ms}]}}
workloads:
  diners: {target: menu.list, policy: browser, arrivals: {poisson: {rate: 14/s}}}
faults:
  - {at: 50s, for: 80s, crash: {service: ratings, mode: blackhole}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'policies.soft.timeout 3s high')
