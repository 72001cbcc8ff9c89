# Work on crowded cores is wasted in full.
# No request can be answered in time, so all work is wasted: also while it waits for the node, and if it never ends.
run: {duration: 20s}
zones: {a: {nodes: 1, cores: 1}}
policies: {p: [timeout: 100ms]}
services: {app: {cores: 4, workers: 1000, endpoints: {get: [compute: 1s]}}}
workloads: {u: {target: app.get, policy: p, arrivals: {poisson: {rate: 10/s}}}}

#> run
#= metrics."services.app.wasted".mean | @ >= `0.98` && @ <= `1.02`

#> explain
#= bursts[0].peak.wasted | @ >= `0.98` && @ <= `1.02`
