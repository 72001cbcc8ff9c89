# A resized bulkhead counts once.
run: {duration: 2s}
policies: {p: [bulkhead: {max_concurrent: 4}]}
services:
  app: {endpoints: {get: [{call: db.get, policy: p}]}}
  db: {endpoints: {get: []}}
workloads: {u: {target: app.get, arrivals: {poisson: {rate: 10/s}}}}
config: {pushes: [{at: 1s, set: {policies.p.bulkhead.max_concurrent: 6}}]}

#> run
#= calls."app->db.get".bulkhead.places == `6`
