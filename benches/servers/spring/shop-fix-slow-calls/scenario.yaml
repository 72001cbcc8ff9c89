system: shop
duration: 65
rate: 24
faults: [{kind: slow, service: payment-service, start: 10, end: 30, value: 8}]
figures: [place.failed_pct, find.failed_pct, place.p95_ms, find.p95_ms]
recordings: metrics
