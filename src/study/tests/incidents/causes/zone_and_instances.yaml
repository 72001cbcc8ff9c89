# A service without instances is blamed on what took most of them.
run: {duration: 20s}
zones: {a: {}, b: {}}
services: {app: {instances: 4, discovery: {health_check: {interval: 100ms, timeout: 50ms}}, endpoints: {get: []}}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 20/s}}}}
faults: [{at: 5s, crash: {instance: app-1}}, {at: 5s, crash: {instance: app-3}}, {at: 5s, crash: {zone: b}}]

#> explain
#= bursts[0].roots[0].key == 'faults.2'
