# A full disk can be emptied.
# The disk is full after 20 s, and would be again 20 s after it is emptied.
run: {duration: 30s}
variables: {disk: {}}
services: {app: {endpoints: {put: [{if: disk, above: 200, then: [fail: 100%], else: [increase: disk]}]}}}
workloads: {u: {target: app.put, arrivals: {deterministic: {rate: 10/s}}}}

#> fixes
#= contains(search.recoveries[].keys(settings)[], 'workloads.reset-by-hand')
#~ reset `disk`
