system: clinic
duration: 30
rate: 12
figures: [slots.p50_ms, slots.p95_ms, book.p50_ms, book.p95_ms, profile.p50_ms]
