# An action during an outage does not come before it.
# The fault does no harm. Answers are late only from 30 s on, and an action comes after a tenth of the rest.
run: {duration: 60s}
slo: {latency: {p90: 800ms}}
services: {s: {endpoints: {e: [compute: 100ms]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: [{at: 0s, rate: 2/s}, {at: 30s, rate: 10.5/s}]}}}}
faults: [{at: 2s, for: 1s, slow: {service: s, factor: 1.1}}]

#> fixes
#= contains(search.recoveries[?settings."services.s.autoscale"] | [0].settings."config.pushes", 'at: 33s')
#~ by hand
