run: {duration: 1m}
slo: {availability: 50%}
policies: {load: [{retry: {attempts: 100}}, {timeout: 2s}]}
services:
  control:
    instances: 8
    workers: 4
    discovery: {kubernetes: {}}
    startup: {boot: 3s, steps: [{call: store.load, policy: load}], retry: 1s}
    endpoints: {check: [{compute: 20ms}]}
  store: {stateful: true, endpoints: {load: [{compute: 1s}]}}
workloads:
  callers: {target: control.check, arrivals: {poisson: {rate: 10/s}}}
faults: [{at: 10s, for: 10s, config: {set: {services.control.endpoints.check: [{crash: 100%}]}}}]
