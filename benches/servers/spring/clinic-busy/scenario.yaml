system: clinic
duration: 45
rate: 27
figures: [slots.p50_ms, slots.p95_ms, book.p50_ms, book.p95_ms, profile.p50_ms]
