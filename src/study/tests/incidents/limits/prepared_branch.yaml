run: {duration: 3m}
slo: {availability: 99%}
services:
  trips: {workers: 100, endpoints: {book: [{transaction: {preset: postgres, participants: [seats.take, cards.charge]}}]}}
  seats: {workers: 2, pools: {sql: {size: 2, max_wait: 1s}}, endpoints: {take: [{hold: sql, steps: [{wait: 5ms}]}]}}
  cards: {workers: 100, endpoints: {charge: [{wait: 800ms}]}}
workloads:
  agents: {target: trips.book, arrivals: {poisson: {rate: 12/s}}}

#> advice
#= diagnosis.incidents[0].limits[0].path == 'services.seats.pools.sql.size'
