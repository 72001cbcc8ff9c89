# Work of 5 ms takes 20 ms from 30 s on, so one worker serves 50 of 100 requests a second.
run: {duration: 40s}
slo: {latency: {p99: 100ms}}
services: {db: {endpoints: {get: [compute: 5ms]}}}
workloads: {u: {target: db.get, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 30s, slow: {service: db, factor: 4}}]

#> explain
#~ has no free workers

#> explain
# Four instances are half busy, and requests still queue.
#+ faults=[]
#+ services.db.instances=4
#+ services.db.endpoints.get=[compute: {exponential: {mean: 20ms}}]
#~ at times has no free workers
