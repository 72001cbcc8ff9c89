run: {duration: 15m}
services: {api: {instances: 2, discovery: {lease: {}}, endpoints: {get: [{compute: 5ms}]}}}
workloads: {u: {target: api.get, arrivals: {poisson: {rate: 5/s}}}}
faults: [{at: 2m, crash: {instance: api-2}}]
