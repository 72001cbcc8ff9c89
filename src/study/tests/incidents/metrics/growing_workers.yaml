# The peak utilization of a growing pool counts the workers that exist.
run: {duration: 24s}
services: {app: {workers: 500, worker_growth: {min: 1, interval: 1s}, endpoints: {get: [compute: 50ms]}}}
workloads: {u: {target: app.get, arrivals: {deterministic: {rate: 10/s}}}}

#> run
#= metrics."services.app.utilization_peak".mean | @ >= `0.45` && @ <= `0.55`
