# Hystrix with its defaults, and 60 % errors: a success in flight closes the breaker.
duration: 200
rate: 20
phases: [{from: 0, latency_ms: 200, errors: 0.6}]
library: hystrix
settings: {}
