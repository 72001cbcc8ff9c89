# With two instances, one crash starts self-preservation, and no caller ever notices it.
run: {duration: 15m}
services: {api: {instances: 2, discovery: {lease: {}}, endpoints: {get: [{compute: 5ms}]}}}
workloads: {users: {target: api.get, arrivals: {poisson: {rate: 5/s}}}}
faults: [{at: 2m, for: 10m, crash: {instance: api-2}}]

#> run
#= discovery.api.[down_detected_ms.count, down_listed_ms.max.mean] == `[0, 600000]`

#> explain
#~ self-preservation keeps them

# It is listed until the end of the run.
#> run
#+ faults=[{at: 2m, crash: {instance: api-2}}]
#= discovery.api.down_listed_ms.max.mean == `780000`

# No lease would have expired in this time.
#> explain
#+ faults=[{at: 2m, for: 1m, crash: {instance: api-2}}]
#~ until the leases and lists of the registry catch up

# A crash that is noticed is listed until then.
#> run
#+ services.api.discovery={health_check: {interval: 1s}}
#= discovery.api | down_listed_ms.max.mean == down_detected_ms.max.mean && down_detected_ms.count > `0`
