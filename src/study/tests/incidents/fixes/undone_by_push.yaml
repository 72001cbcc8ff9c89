# A push of a whole policy undoes a layer that is added.
run: {duration: 10s}
slo: {latency: {p50: 500ms}}
policies: {p: [timeout: 10s]}
services: {app: {endpoints: {get: [compute: 100ms]}}}
workloads: {u: {target: app.get, policy: p, arrivals: {poisson: {rate: 15/s}}}}
config: {pushes: [{at: 9900ms, set: {policies.p: [timeout: 9s]}}]}

#> fixes bulkhead
#= contains(join(' ', search.partial[0].drawbacks || cures[0].drawbacks), 'may undo it')

#> fixes queue.capacity
#= !contains(join(' ', not_null(search.partial[0].drawbacks, cures[0].drawbacks)), 'may undo it')
