# An order client with a paced QPS rule, a thread cap and a slow-ratio breaker meets a service that first grows a slow tail and then answers most calls slowly.
duration: 100
rate: 32
phases:
  - {from: 0, latency_ms: 60}
  - {from: 15, latency_ms: 150, hangs: 0.2, hang_ms: 2500}
  - {from: 40, latency_ms: 250, errors: 0.05, hangs: 0.7, hang_ms: 1500}
  - {from: 82, latency_ms: 60}
library: sentinel
settings:
  flow:
    count: 30
    maxQueueingTimeMs: 500
  threads:
    count: 15
  degrade:
    grade: 0
    count: 800
    slowRatioThreshold: 0.5
    timeWindow: 3
    minRequestAmount: 10
    statIntervalMs: 5000
