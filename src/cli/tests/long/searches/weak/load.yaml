# Nothing crashes. Two harmless faults break it together, and faults have sizes.
#
# Catalogue: a surge of `users` x2, `db` slow x2, `log` slow x2.
# Derivation: `db` is an M/G/30/30 loss system with a = 10 erlang x surge x slowness; it loses Erlang B(30, a):
#   a = 10: 0.00002 %     a = 20 (either fault): 0.85 %     a = 40 (both): 29.93 %.      B(30, 24.80) = 5 %.
# ANSWER: one minimal set, {surge, db slow}, with an availability of 70.07 %. Shrunk in size, it is any pair of factors
# whose product exceeds 2.48: 1.575 each, or 2.48 of one alone. `log` is in no set.
name: weakest-load
run: {duration: 60s, warmup: 2s}
slo: {availability: 95%}
services:
  front: {external: true, workers: 10000, endpoints: {get: [{call: db.query}, {call: log.write}]}}
  db: {workers: 30, queue: {capacity: 0}, endpoints: {query: [{compute: {lognormal: {mean: 40ms, cv: 1}}}]}}
  log: {workers: 1000, endpoints: {write: [{compute: 1ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 250/s}}}
