system: shop
duration: 60
rate: 24
faults: [{kind: slow, service: postgres, start: 10, end: 30, value: 10}]
figures: [place.failed_pct, find.failed_pct, place.degraded_pct, place.p95_ms, find.p95_ms]
recordings: metrics
