# "Measured" is the mean of Spring Cloud 2025.0.0 in a scenario of benches/servers/eureka. 10 % of a time or of the failed
# share are allowed.
run: {duration: 300s, warmup: 60s, replications: 20}
services:
  registry: {endpoints: {status: []}}
  web:
    instances: 5
    discovery: {preset: eureka, registry: registry, workloads_bypass: true}
    endpoints: {page: [{call: api.get}]}
  api:
    instances: 4
    balancer: round_robin
    discovery: {preset: eureka, registry: registry}
    endpoints: {get: []}
workloads: {users: {target: web.page, arrivals: {deterministic: {rate: 3/s}}}}
faults: [{at: 60s, for: 40s, crash: {instance: registry-1}}]

#> run
# Measured in registry-default: callers take the empty list of a restarted server. 5.9 ± 3.5 % failed (two standard errors).
#= workloads.users.availability | mean > `0.906` && mean < `0.976`
#> run
# Peers that register, and restart one after the other, copy the list.
#+ services.registry.discovery={preset: eureka, registry: registry}
#+ faults=[{at: 60s, for: 40s, crash: {instance: registry-1}}, {at: 101s, crash: {instance: registry-2}}]
#+ services.registry.instances=2
#= discovery.api.[kind, known.mean] == ['eureka', `4`]
#> run
# Measured in churn-short: the balancer's cache adds to the time.
#+ services.web.instances=4
#+ services.api.instances=8
#+ run.duration=155s
#+ services.web.discovery={preset: eureka, registry: registry, lease_renewal_interval: 5s, lease_expiration_duration: 15s, registry_fetch_interval: 5s, eviction_interval: 5s, response_cache_update_interval: 5s, enable_self_preservation: false, workloads_bypass: true}
#+ services.api.discovery={preset: eureka, registry: registry, lease_renewal_interval: 5s, lease_expiration_duration: 15s, registry_fetch_interval: 5s, eviction_interval: 5s, response_cache_update_interval: 5s, enable_self_preservation: false}
#+ faults=[{at: 60s, crash: {instance: api-1}}]
#= discovery.api.down_detected_ms.mean | mean > `45786` && mean < `55961`
#> run
# Measured in mass-short-clients: the server expects a renewal per 30 s whatever its clients do, so it evicts.
#+ services.web.instances=3
#+ services.api.instances=10
#+ run.duration=460s
#+ services.web.discovery={preset: eureka, registry: registry, lease_renewal_interval: 5s, lease_expiration_duration: 15s, registry_fetch_interval: 5s, workloads_bypass: true}
#+ services.api.discovery={preset: eureka, registry: registry, lease_renewal_interval: 5s, lease_expiration_duration: 15s, registry_fetch_interval: 5s}
#+ faults=[{at: 60s, crash: {service: api, share: 40%}}]
#= workloads.users.availability | mean > `0.8590` && mean < `0.8846`
#> run
# Measured in mass-tuned: an eviction takes at most 15 %, even without self-preservation.
#+ services.web.instances=3
#+ services.api.instances=12
#+ run.duration=180s
#+ services.web.discovery={preset: eureka, registry: registry, lease_renewal_interval: 5s, lease_expiration_duration: 15s, registry_fetch_interval: 5s, eviction_interval: 5s, response_cache_update_interval: 5s, enable_self_preservation: false, loadbalancer_cache_ttl: 5s, workloads_bypass: true}
#+ services.api.discovery={preset: eureka, registry: registry, lease_renewal_interval: 5s, lease_expiration_duration: 15s, registry_fetch_interval: 5s, eviction_interval: 5s, response_cache_update_interval: 5s, enable_self_preservation: false, loadbalancer_cache_ttl: 5s}
#+ faults=[{at: 60s, crash: {service: api, share: 66%}}]
#= workloads.users.availability | mean > `0.7199` && mean < `0.7709`
#> run
# Measured in small-9: a standalone server expects one client more than it has, and so never evicts here.
#+ services.web.instances=2
#+ services.api.instances=7
#+ run.duration=960s
#+ faults=[{at: 60s, crash: {instance: api-1}}]
#+ run.replications=2
#= workloads.users.availability | mean > `0.8428` && mean < `0.8714`
#> check
#+ services.web.instances=2
#+ services.api.instances=7
#~ more than 17 renewals arrive in a minute, and without one of 9 instances only 16 do
#> run
# Measured in rolling-default. Attempts at stopped instances are counted without any crash.
#+ run.duration=360s
#+ faults=[]
#+ services.api.startup=21.3s
#+ deployments=[{service: api, at: 60s, strategy: {rolling: {batch: 1, pause: 30s}}}]
#= workloads.users.availability | mean > `0.9141` && mean < `0.9297`
#= calls."web->api.get" | sent_to_dead > `0` && sent_to_dead == failed.unavailable
