system: clinic
duration: 35
rate: 15
faults: [{kind: kill, service: appointment-service, start: 8}]
figures: [failed_pct, slots.failed_pct, book.failed_pct, slots.p50_ms, slots.p95_ms, book.p95_ms]
