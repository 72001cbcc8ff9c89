# An inventory client with a queued thread pool, a time limiter and a slow-call breaker that ignores pool rejections meets a database that slows down in two steps.
duration: 100
rate: 30
phases:
  - {from: 0, latency_ms: 60}
  - {from: 12, latency_ms: 450}
  - {from: 35, latency_ms: 1300, hangs: 0.1, hang_ms: 5000}
  - {from: 80, latency_ms: 60}
library: resilience4j
settings:
  circuitbreaker:
    slidingWindowType: TIME_BASED
    slidingWindowSize: 10
    minimumNumberOfCalls: 20
    failureRateThreshold: 50
    slowCallDurationThreshold: 1200
    slowCallRateThreshold: 70
    waitDurationInOpenState: 5000
    permittedNumberOfCallsInHalfOpenState: 5
    ignoreExceptions:
      - io.github.resilience4j.bulkhead.BulkheadFullException
  timelimiter:
    timeoutDuration: 2000
  thread-pool-bulkhead:
    coreThreadPoolSize: 4
    maxThreadPoolSize: 10
    queueCapacity: 10
