# The model does not limit degraded responses, so a fallback meets its SLOs, as in `compare`.
run: {duration: 60s, warmup: 5s}
slo: {availability: 99.5%, latency: {p99: 2s}}
policies: {v: [{timeout: 3s}]}
services:
  app: {workers: 200, endpoints: {go: [{call: vendor.check, policy: v}]}}
  vendor: {external: true, endpoint_kinds: {check: read}, workers: 200, endpoints: {check: [{compute: {lognormal: {p50: 120ms, p99: 600ms}}}]}}
workloads: {u: {target: app.go, arrivals: {poisson: {rate: 20/s}}}}
faults: [{at: 10s, for: 20s, slow: {service: vendor, factor: 20}}]

#> advice
#= fixes[0].holds && fixes[0].hides && fixes[0].figures[?objective == 'degraded'] == `[]`
#> advice
# Unless its calls are known to only read, it is not offered.
#+ services.vendor.endpoint_kinds=null
#= fixes[?hides] == `[]` && length(search.table.rejected[?contains(@, 'vendor.check')]) > `0`
