# A payment client with jittered retries, a count-based breaker and a time limiter meets a gateway that errors and hangs for a minute.
duration: 100
rate: 25
phases:
  - {from: 0, latency_ms: 80}
  - {from: 15, latency_ms: 200, errors: 0.5, hangs: 0.3, hang_ms: 6000}
  - {from: 78, latency_ms: 80}
library: resilience4j
settings:
  retry:
    maxAttempts: 3
    waitDuration: 300
    enableExponentialBackoff: true
    exponentialBackoffMultiplier: 2
    exponentialMaxWaitDuration: 2000
    enableRandomizedWait: true
    randomizedWaitFactor: 0.5
  circuitbreaker:
    slidingWindowType: COUNT_BASED
    slidingWindowSize: 40
    minimumNumberOfCalls: 20
    failureRateThreshold: 50
    waitDurationInOpenState: 4000
    permittedNumberOfCallsInHalfOpenState: 10
    automaticTransitionFromOpenToHalfOpenEnabled: true
  timelimiter:
    timeoutDuration: 1000
