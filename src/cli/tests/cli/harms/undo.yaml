# The undo of `money.take` always fails.
run: {duration: 8m}
services:
  booking:
    threading: async
    endpoints:
      make: [{transaction: {protocol: saga, retry_interval: 1s, participants: [{work: money.take, undo: money.return}, seats.hold]}}]
  money: {endpoints: {take: [{compute: 10ms}], return: [{compute: 10ms}, {fail: 100%}]}}
  seats: {endpoints: {hold: [{compute: 5ms}, {fail: 5%}]}}
workloads: {guests: {target: booking.make, arrivals: {poisson: {rate: 5/s}}}}
