# Every winner is a lucky one.
#
# Ask: the highest availability.
# Derivation: the eight branches are the same, and nothing queues. Each attempt fails independently with 30 %, so
# availability is 1 - 0.3^2 = 91 % for every setting. But each branch has its own random numbers, so the settings
# differ by chance even in paired runs. In one run each (2,000 requests), the best of 128 shows about 92.35 %.
# ANSWER: no setting is better than today's. `tune` must say "keep today's setting" in at least 19 of 20 seeds,
# and its interval for the difference must contain 0.
name: tune-flat
run: {duration: 20s}
slo: {availability: 85%}
policies:
  client: [{retry: {attempts: 2, backoff: 10ms}}, {timeout: 1s}]
services:
  api:
    workers: 1000
    endpoints:
      get:
        - compute: 1ms
        - choose:
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
            - {weight: 1, steps: [{fail: 30%}]}
workloads:
  users: {target: api.get, policy: client, arrivals: {poisson: {rate: 100/s}}}
