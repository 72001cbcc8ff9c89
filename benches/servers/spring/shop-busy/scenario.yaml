system: shop
duration: 90
rate: 34
figures: [place.p50_ms, place.p95_ms, find.p50_ms, find.p95_ms]
