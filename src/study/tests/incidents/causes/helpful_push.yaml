# A push without which more requests fail is no cause.
run: {duration: 20s}
policies: {p: [timeout: 1s]}
services: {app: {abandoned: cancel, endpoints: {get: [compute: 200ms]}}}
workloads: {u: {target: app.get, policy: p, arrivals: {poisson: {rate: 10/s}}}}
config: {pushes: [{at: 1ms, set: {services.app.queue.capacity: 2}}]}

#> fixes
#= search.left_out[0].path == 'config.pushes.0'
#= search.left_out[?is_cause[0]].path == `[]`
#= bursts[0].root_to_user_s == `null`
