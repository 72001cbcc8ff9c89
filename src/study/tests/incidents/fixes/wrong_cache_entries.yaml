# A cache with wrong entries is emptied.
# What is looked up while the backend is down stays wrong for as long as it is cached.
run: {duration: 40s}
variables: {wrong: {scope: key}}
services:
  cdn:
    endpoints:
      page:
        - cache: {keys: {}, shared: true, ttl: 1h, miss: [{try: [call: back.get, reset: wrong], fallback: [increase: wrong]}]}
        - {if: wrong, above: 0, then: [fail: 100%]}
  back: {endpoints: {get: []}}
workloads: {u: {target: cdn.page, keys: {count: 4}, arrivals: {deterministic: {rate: 5/s}}}}
faults: [{at: 0s, for: 3s, crash: {service: back}}]

#> fixes
#= contains(search.recoveries[].keys(settings)[], 'services.cdn.endpoints.page.0.cache.flush_at')
#~ empty the cache of `cdn`
