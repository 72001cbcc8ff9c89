# Late commits are blamed on the network between replicas.
run: {duration: 10s, warmup: 2s}
policies: {p: [timeout: 50ms]}
services: {db: {instances: 3, workers: 50, replication: {protocol: raft}, endpoints: {put: [replicate: 1]}}}
workloads: {u: {target: db.put, policy: p, arrivals: {poisson: {rate: 20/s}}}}
faults: [{at: 5s, latency: {from: db, to: db, add: 40ms}}]

#> explain
#= bursts[-1].roots[0].key == 'faults.0'
