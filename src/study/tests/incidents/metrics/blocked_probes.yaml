# A block also refuses the calls of other services probes.
run: {duration: 20s, warmup: 10s}
services:
  app: {discovery: {health_check: {endpoint: health}}, endpoints: {get: [], health: [call: db.get]}}
  db: {refuse: {}, endpoints: {get: []}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 10/s}}}}

#> run
#= metrics."u.availability".mean == `0`
