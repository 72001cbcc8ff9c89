# Services can leave a zone that is lost.
run: {duration: 4s}
zones: {a: {}, b: {}}
services:
  app: {instances: 2, endpoints: {get: [call: db.get]}}
  db: {zone: a, endpoints: {get: []}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 50/s}}}}
faults: [{at: 1s, crash: {zone: a}}]

#> fixes evacuate
#= contains(search.reworks[?holds].keys(settings)[], 'services.db.zone')
#~ out of zone `a`
