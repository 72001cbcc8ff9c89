# Start up steps avoid instances that discovery knows to be down.
run: {duration: 40s}
services:
  app:
    startup: {steps: [repeat: {times: 40, steps: [call: db.get]}]}
    endpoints: {get: []}
  db: {instances: 2, discovery: health_check, endpoints: {get: [compute: 1ms]}}
workloads: {u: {target: app.get, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 5s, for: 10s, crash: {service: app}}, {at: 6s, crash: {instance: db-2}}]

#> explain
#= bursts[0].to_s < `18`

#> explain
#+ services.db.discovery=kubernetes
#= bursts[0].to_s < `18`

#> explain
#+ services.db.discovery={dns: {ttl: 1s}}
#= bursts[0].to_s < `18`
