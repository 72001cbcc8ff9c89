# A warning says that it counts requests that are refused.
services: {web: {refuse: {}, endpoints: {get: [compute: 100ms]}}}
workloads: {u: {target: web.get, arrivals: {poisson: {rate: 50/s}}}}

#> check
#~ if `refuse` lets all requests in
