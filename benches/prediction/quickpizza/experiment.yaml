# The settings and the faults of `measured.json`, to be appended to the imported model.
slo: {availability: 99%}
policies:
  user: [{timeout: 3s}]
  client: [{timeout: 1s}]
scenarios:
  eager: {set: {policies.client: [{retry: {attempts: 4, backoff: {exponential: {initial: 10ms, max: 100ms}}}}, {timeout: 1s}]}}
  short: {set: {policies.client: [{retry: {attempts: 4, backoff: {exponential: {initial: 50ms, max: 200ms}}}}, {timeout: 250ms}]}}
  backoff: {set: {policies.client: [{retry: {attempts: 3, backoff: {exponential: {initial: 1s, max: 30s}}}}, {timeout: 1s}]}}
  long: {set: {policies.client: [{timeout: 5s}]}}

  errors:
    faults:
      - at: 5s
        for: 20s
        config:
          set:
            services.catalog.endpoints.GET_api_ingredients_type.0.fail: 20%
  tail:
    faults:
      - at: 5s
        for: 20s
        config:
          set:
            services.catalog.endpoints.GET_api_ingredients_type.1.wait: &tail {mixture: [{weight: 1, value: 2s}, {weight: 9, value: 0s}]}
  slow_db: {faults: [{at: 5s, for: 12s, latency: {to: postgresql, add: 12ms}}]}
  pause: {faults: [{at: 6s, for: 2.5s, pause: {service: catalog}}, {at: 18s, for: 2.5s, pause: {service: catalog}}]}
  crash: {faults: [{at: 6s, for: 2s, crash: {service: copy}}, {at: 18s, for: 2s, crash: {service: copy}}]}
  surge: {faults: [{at: 5s, for: 10s, surge: {workload: POST_api, factor: 3}}]}
