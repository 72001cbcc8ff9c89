# Resilience4j's time limiter around its bulkhead: calls that hang keep their permits.
duration: 200
rate: 20
phases: [{from: 0, latency_ms: 50, hangs: 0.2, hang_ms: 10000}]
library: resilience4j
settings: {timelimiter: {timeoutDuration: 1000}, bulkhead: {maxConcurrentCalls: 25}}
