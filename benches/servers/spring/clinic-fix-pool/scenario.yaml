system: clinic
duration: 45
rate: 20
faults: [{kind: slow, service: patient-service, start: 8, end: 30, value: 4}]
figures: [failed_pct, slots.failed_pct, book.failed_pct, slots.p95_ms, book.p95_ms, profile.p95_ms]
recordings: traces+metrics
