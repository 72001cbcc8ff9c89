# A seat and a charge, in one transaction.
run: {duration: 45s, warmup: 5s}
slo: {availability: 99%, latency: {p99: 500ms}}
policies:
  client: [{timeout: 3s}]
stores: {seats: {owner: seat}, money: {owner: pay}}
orders: {workload: buyers, effects: [seats.held, money.charged]}
services:
  booking:
    workers: 32
    endpoints:
      book:
        - transaction:
            protocol: two_phase_commit
            participants: [seat.hold, pay.charge]
            prepare_timeout: 1s
            force: 2ms
            keys: {count: 100000}
  seat: {workers: 8, endpoints: {hold: [{compute: {exponential: {mean: 10ms}}}, {write: seats.held}]}}
  pay: {workers: 8, endpoints: {charge: [{compute: {exponential: {mean: 40ms}}}, {write: money.charged}]}}
workloads:
  buyers: {target: booking.book, policy: client, keys: {count: 100000}, arrivals: {poisson: {rate: 10/s}}}
