# A load is no cause if the same share fails without it or no request comes.
run: {duration: 20s}
policies: {p: [timeout: 1s]}
services: {app: {endpoints: {get: [fail: 50%]}}}
workloads: {u: {target: app.get, policy: p, arrivals: {deterministic: {rate: [{at: 0s, rate: 10/s}, {at: 5s, rate: 50/s}]}}}}

#> fixes
#= length(search.left_out) == `1`
#= search.left_out[?is_cause[0]].path == `[]`
#= search.triggers == `[]`

#> fixes
#+ workloads.u.arrivals.deterministic.rate.0.rate=0/s
#= length(search.left_out) == `1`
#= search.left_out[?is_cause[0]].path == `[]`
#= search.triggers == `[]`
