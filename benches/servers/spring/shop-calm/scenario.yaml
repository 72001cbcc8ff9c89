system: shop
duration: 70
rate: 12
figures: [place.p50_ms, place.p95_ms, find.p50_ms, find.p95_ms]
