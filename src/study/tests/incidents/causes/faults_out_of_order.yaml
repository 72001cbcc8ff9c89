# Faults with the same name keep their own keys.
run: {duration: 10s}
services: {db: {endpoints: {get: []}}}
workloads: {u: {target: db.get, arrivals: {poisson: {rate: 200/s}}}}
faults: [{at: 7s, for: 1s, crash: {service: db}}, {at: 2s, for: 1s, crash: {service: db}}]

#> explain
#= bursts[:2].roots[0].key == ['faults.1', 'faults.0']
