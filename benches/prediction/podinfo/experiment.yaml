# The settings and the faults of `measured.json`, to be appended to the model that was imported with `nginx/default.conf`.
# Each setting has the lines that differ if its own file is imported instead.
slo: {availability: 99%}
scenarios:
  retry:
    set:
      policies.to-radar: [{retry: {preset: nginx, attempts: 2, retry_on: [unavailable, timeout, error]}}, {timeout: 600ms}]
      services.radar.outlier_ejection: null
  breaker:
    set:
      policies.to-radar: [{retry: {preset: haproxy, attempts: 100, once_per_instance: true}}, {timeout: 1s}]
      services.radar.outlier_ejection: {preset: nginx, consecutive: 3, base_ejection_time: 5s}
  bulkhead:
    set:
      policies.to-radar: [{retry: {preset: nginx, retry_on: [unavailable, error]}}, {bulkhead: {max_concurrent: 4, scope: instance}}, {timeout: 60s}]
      services.radar.balancer: {least_requests: {}, max_per_instance: 4}
      services.radar.outlier_ejection: null

  errors: {faults: [{at: 5s, for: 15s, errors: {instance: radar-1, ratio: 100%}}]}
  pause: {faults: [{at: 5s, for: 15s, pause: {instance: radar-1}}]}
  crash: {faults: [{at: 5s, for: 15s, crash: {instance: radar-1}}]}
  slow: {faults: [{at: 0s, slow: {service: radar, factor: 2}}]}
  surge: {faults: [{at: 5s, for: 10s, surge: {workload: POST_echo, factor: 4}}]}
