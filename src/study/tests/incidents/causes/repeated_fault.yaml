# Two faults of one name end with the second.
run: {duration: 90s}
services: {api: {endpoints: {get: []}}}
workloads: {u: {target: api.get, arrivals: {poisson: {rate: 30/s}}}}
faults: [{at: 30s, for: 10s, errors: {service: api, ratio: 50%}}, {at: 41s, for: 20s, errors: {service: api, ratio: 50%}}]

#> explain
#= bursts[0].roots[0].to_s == `61`
#= bursts[0].roots[0].key == `null`
