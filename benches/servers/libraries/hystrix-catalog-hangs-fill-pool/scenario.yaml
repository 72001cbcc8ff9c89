# A near-default Hystrix command calls a catalog service whose hanging reads hold the pool's threads past the timeout, so pool rejections and timeouts keep tripping the breaker.
duration: 100
rate: 28
phases:
  - {from: 0, latency_ms: 70}
  - {from: 15, latency_ms: 180, errors: 0.2, hangs: 0.35, hang_ms: 4000}
  - {from: 80, latency_ms: 70}
library: hystrix
settings:
  timeoutInMilliseconds: 1000
  coreSize: 10
  requestVolumeThreshold: 20
  errorThresholdPercentage: 50
  sleepWindowInMilliseconds: 3000
  rollingStatsTimeInMilliseconds: 10000
