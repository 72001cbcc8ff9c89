# Work that outlasts its caller and the run is wasted.
run: {duration: 10s}
policies: {p: [timeout: 1s]}
services: {db: {workers: 2, endpoints: {scan: [compute: 1h]}}}
workloads:
  gone: {target: db.scan, policy: p, batch: {size: 1, at: 1s}}
  patient: {target: db.scan, batch: {size: 1, at: 1s}}

#> run
#= services.db.wasted.mean == `0.5`

#> run
#+ services.db.threading=async
#= services.db.wasted.mean == `0.5`

#> run
#+ services.db.cores=1
#= services.db.wasted.mean == `0.5`
