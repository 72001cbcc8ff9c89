# Nothing crashes after 20 s, but the retries of all starts overload the store.
run: {duration: 2m}
slo: {availability: 70%}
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

#> diagnose
#= diagnosis.incidents[0].root_causes[0].mechanism == 'cannot_start'
#~ `store` has no free workers
