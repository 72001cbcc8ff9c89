# An instance that waits for good probes is blamed on what failed them.
run: {duration: 40s}
services:
  web:
    discovery: {health_check: {interval: 1s, unhealthy: 1, healthy: 20, endpoint: health}}
    endpoints: {get: [], health: [call: db.ping]}
  db: {endpoints: {ping: []}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}
faults: [{at: 5s, for: 3s, crash: {service: db}}]

#> explain
#= bursts[0].roots[0].key == 'faults.0'
#= bursts[0].roots[0].failed == bursts[0].failed
