# A warning says that it takes a cache to be empty.
services: {web: {endpoints: {get: [cache: {keys: {}, miss: [compute: 100ms]}]}}}
workloads: {u: {target: web.get, keys: {count: 10}, arrivals: {poisson: {rate: 50/s}}}}

#> check
#~ while caches are empty

#> check
#+ services.web.endpoints.get.0.cache={hit_ratio: 10%, miss: [compute: 100ms]}
#= length(@) > `0` && length([?contains(message, 'caches')]) == `0`
