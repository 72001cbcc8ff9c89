run: {duration: 240s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 2s}}
policies:
  client: [timeout: 4s]
zones: {dc: {nodes: 3, cores: 8}}
services:
  listing: {instances: 3, workers: 32, threading: async, requests: {cpu: 0.5}, endpoints: {show: [compute: {lognormal: {mean: 5ms, cv: 0.5}}, call: search.find, call: images.urls]}}
  search: {instances: 3, workers: 8, cores: 1, requests: {cpu: 1}, startup: 8s, balancer: round_robin, autoscale: {min: 3, max: 20, utilization: 50%}, endpoints: {find: [compute: {lognormal: {mean: 110ms, cv: 0.5}}]}}
  images: {instances: 6, workers: 8, requests: {cpu: 3}, endpoints: {urls: [compute: {lognormal: {mean: 6ms, cv: 0.5}}]}}
workloads:
  users: {target: listing.show, policy: client, arrivals: {poisson: {rate: [{at: 0s, rate: 12/s}, {at: 40s, rate: 50/s, ramp: 90s}]}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.images.requests.cpu 3 high')
