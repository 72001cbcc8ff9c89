# What a limit refuses is not blamed on the cores that it keeps busy.
run: {duration: 20s}
services:
  web: {workers: 9, refuse: {workloads: [u], concurrency: 1}, endpoints: {get: [call: db.scan]}}
  db: {workers: 9, cores: 1, endpoints: {scan: [compute: 1s]}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 50/s}}}}

#> explain
#= bursts[0].roots[0].label == 'admission limit of web'
