run: {duration: 3m}
slo: {latency: {p95: 400ms}}
services:
  trips: {workers: 100, endpoints: {book: [{transaction: {preset: postgres, participants: [seats.take, cards.charge]}}]}}
  seats: {workers: 100, pools: {sql: {size: 2}}, endpoints: {take: [{hold: sql, steps: [{wait: 150ms}]}]}}
  cards: {workers: 100, endpoints: {charge: [{wait: 4ms}]}}
workloads:
  agents: {target: trips.book, arrivals: {poisson: {rate: 12/s}}}

#> advice
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'services.seats.pools.sql.size 2 low')
