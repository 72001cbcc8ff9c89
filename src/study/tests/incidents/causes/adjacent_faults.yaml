# Two faults of one name are checked apart.
# The second lasts twice as long as the first.
run: {duration: 20s}
services: {api: {endpoints: {get: []}}}
workloads: {u: {target: api.get, arrivals: {deterministic: {rate: 50/s}}}}
faults: [{at: 5s, for: 2s, errors: {service: api, ratio: 100%}}, {at: 7s, for: 4s, errors: {service: api, ratio: 100%}}]

#> fixes
#= search.left_out[?is_cause[0]].path == ['faults.1', 'faults.0']
#= search.left_out[1].failed[0] | @ >= `196` && @ <= `204`
#= search.left_out[0].failed[0] | @ >= `98` && @ <= `102`
