run: {duration: 1m}
slo: {availability: 99.5%}
services:
  booking:
    workers: 100
    endpoints:
      trip: [{transaction: {preset: postgres, participants: [seats.take, rooms.take], keys: {count: 4}, lock_timeout: 2s}}]
      stay: [{transaction: {preset: postgres, participants: [rooms.take, seats.take], keys: {count: 4}, lock_timeout: 2s}}]
  seats: {stateful: true, workers: 50, endpoints: {take: [{compute: 15ms}]}}
  rooms: {stateful: true, workers: 50, endpoints: {take: [{compute: 15ms}]}}
workloads:
  flyers: {target: booking.trip, arrivals: {poisson: {rate: 8/s}}}
  guests: {target: booking.stay, arrivals: {poisson: {rate: 6/s}}}
