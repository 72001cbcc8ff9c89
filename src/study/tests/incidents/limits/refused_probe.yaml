run: {duration: 6m}
slo: {workloads: {staff: {availability: 98%}}}
services:
  notes:
    instances: 2
    workers: 10
    admission: {rate_limit: {fixed_window: {limit: 10, window: 30s}, keys: 400}}
    discovery: {kubernetes: {readiness: {interval: 2s, failures: 2, endpoint: alive}}}
    shutdown: {pre_stop: 2s}
    endpoints: {open: [{compute: 9ms}], alive: []}
workloads:
  staff: {target: notes.open, keys: {count: 400}, arrivals: {poisson: {rate: 16/s}}}

# The probes count against the rate limit, because they call an endpoint.
#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.notes.discovery.kubernetes.readiness.endpoint alive high')
