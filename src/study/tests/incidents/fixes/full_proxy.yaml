# A full proxy can be bypassed.
run: {duration: 5s}
services:
  app: {workers: 50, endpoints: {get: [call: proxy.get]}}
  proxy: {queue: {capacity: 0}, endpoints: {get: [call: db.get]}}
  db: {workers: 50, endpoints: {get: [compute: 50ms]}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 30/s}}}}

#> fixes bypass
#= contains(search.reworks[?holds].keys(settings)[], 'services.app.endpoints.get.0.call')
#~ `db.get` directly
