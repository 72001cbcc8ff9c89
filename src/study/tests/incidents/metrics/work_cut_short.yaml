# Check does not warn of work that is cut short or fits its quota.
run: {duration: 10s}
services:
  db:
    workers: 10
    cores: 1
    quota: {}
    endpoints:
      get: [{try: [choose: [{weight: 99, steps: [compute: 200ms]}, {weight: 1, steps: [compute: 1h]}]], timeout: 2s}]
workloads: {u: {target: db.get, arrivals: {poisson: {rate: 1/s}}}}

#> check
#= length([?starts_with(key, 'services.db')]) == `0`

#> check
#+ services.db.endpoints.get.0.timeout=2h
#= length([?starts_with(key, 'services.db')]) > `0`
