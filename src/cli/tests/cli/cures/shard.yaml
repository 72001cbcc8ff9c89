run: {duration: 20s}
services: {api: {instances: 8, queue: {capacity: 10}, balancer: {shuffle_shard: {size: 2}}, endpoints: {get: [{compute: 10ms}]}}}
workloads: {flood: {target: api.get, arrivals: {poisson: {rate: 500/s}}}}
