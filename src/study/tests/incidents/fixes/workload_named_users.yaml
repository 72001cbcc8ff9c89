# A name that is also a key is not taken for that key.
run: {duration: 10s}
slo: {latency: {p50: 100ms}}
services: {app: {endpoints: {get: [compute: 10ms]}}}
workloads: {users: {target: app.get, batch: {size: 50, at: 1s, every: 5s}}}

#> fixes rate
#= keys(search.reworks[0].settings) == ['workloads.users.batch.size']
#~ cut the load
