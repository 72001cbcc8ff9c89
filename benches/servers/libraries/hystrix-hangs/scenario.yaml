# Hystrix with its defaults: calls that hang keep their threads after the timeout.
duration: 200
rate: 20
phases: [{from: 0, latency_ms: 50, hangs: 0.1, hang_ms: 10000}]
library: hystrix
settings: {}
