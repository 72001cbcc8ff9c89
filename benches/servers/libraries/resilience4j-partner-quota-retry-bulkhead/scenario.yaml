# A partner API client whose retries use up its rate-limit quota during an error burst, and whose semaphore bulkhead then fills with hanging calls.
duration: 100
rate: 18
phases:
  - {from: 0, latency_ms: 120}
  - {from: 15, latency_ms: 150, errors: 0.45}
  - {from: 48, latency_ms: 300, errors: 0.15, hangs: 0.3, hang_ms: 4000}
  - {from: 82, latency_ms: 120}
library: resilience4j
settings:
  retry:
    maxAttempts: 3
    waitDuration: 500
  ratelimiter:
    limitForPeriod: 20
    limitRefreshPeriod: 1000
    timeoutDuration: 250
  timelimiter:
    timeoutDuration: 2500
  bulkhead:
    maxConcurrentCalls: 12
    maxWaitDuration: 100
