# More is worse. Today's 64 workers miss the objective because there are too many.
#
# Ask: the fewest `workers` of `db`.
# Derivation: a birth-death chain on 0..c with birth rate 900 and death rate 100 n / (1 + 0.02 (n-1) + 0.002 n (n-1)).
# Arrivals are Poisson, so availability = 1 - p(c):
#   c = 16: 87.37 %   18: 90.24 %   19: 91.36 %   32: 96.66 %   49: 90.92 %   50: 89.89 %   64: 71.60 %   128: 39.63 %
# ANSWER: 19. The objective holds from 19 to 49 workers, and nowhere else (49 by only 0.1 points).
# Trap: doubling or bisecting upwards from today's 64 concludes that no number is enough.
name: size-contention
run: {duration: 5m, warmup: 10s}
slo: {availability: 90.8%}
services:
  db:
    workers: 64
    queue: {capacity: 0}
    contention: {alpha: 2%, beta: 0.2%}
    endpoints: {query: [{compute: {exponential: {mean: 10ms}}}]}
workloads:
  users: {target: db.query, arrivals: {poisson: {rate: 900/s}}}
