system: shop
duration: 55
rate: 24
faults: [{kind: error, service: payment-service, start: 10, end: 30, value: 0.5}]
figures: [place.failed_pct, find.failed_pct, place.p95_ms, find.p95_ms]
recordings: traces
