system: shop
duration: 45
rate: 54
figures: [place.failed_pct, find.failed_pct, place.p50_ms]
