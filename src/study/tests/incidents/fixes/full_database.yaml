# A database gets a larger machine or read replicas, and never a second independent instance.
# 150 requests a second need 3 cores, and there are two.
run: {duration: 10s}
slo: {latency: {p90: 200ms}}
services:
  app: {workers: 2000, stateful: false, endpoints: {look: [call: db.get], buy: [call: db.add]}}
  db: {workers: 2, stateful: true, endpoint_kinds: {get: read, add: write}, endpoints: {get: [compute: 20ms], add: [compute: 20ms]}}
workloads:
  readers: {target: app.look, arrivals: {poisson: {rate: 120/s}}}
  buyers: {target: app.buy, arrivals: {poisson: {rate: 30/s}}}

#> advice
#= cures[?ids == ['scale_up']] | [0].price.cores == `2`
#= !contains([fixes, search.others][].keys(settings)[], 'services.db.instances')
#= !contains(fixes[].keys(settings)[], 'services.app.endpoints.buy.0')

#> fixes read_replicas
#= fixes[0].holds && fixes[0].effort == 'platform'
#= sort(keys(fixes[0].settings)) == ['services.app.endpoints.look.0.call', 'services.db-replica']

#> fixes scale_up raise:instances
# Where the model does not say, more instances are offered with that doubt.
#+ services.db.stateful=null
#= sort(fixes[].ids[]) == ['raise:instances', 'scale_up']
#~ assumes that `db` is stateless
