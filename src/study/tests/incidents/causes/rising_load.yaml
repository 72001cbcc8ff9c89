# A load that rises beyond the capacity is a cause.
run: {duration: 20s}
policies: {p: [timeout: 1s]}
services: {app: {endpoints: {get: [compute: 100ms]}}}
workloads: {u: {target: app.get, policy: p, arrivals: {deterministic: {rate: [{at: 0s, rate: 5/s}, {at: 5s, rate: 50/s}]}}}}

#> fixes
#= search.left_out[?is_cause[0]].path == ['workloads.u.arrivals.deterministic.rate']
