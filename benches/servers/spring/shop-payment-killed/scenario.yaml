system: shop
duration: 60
rate: 24
faults: [{kind: kill, service: payment-service, start: 10, end: 32}]
figures: [place.failed_pct, find.failed_pct, place.p95_ms, find.p95_ms]
