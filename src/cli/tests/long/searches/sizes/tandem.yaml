# Two services share one latency objective, so neither can be sized alone.
#
# Ask: the fewest instances of `auth` and `store` in total. (`front` takes no time; leave it.)
# Derivation: a random split of Poisson arrivals makes each instance an M/M/1 queue. The path through a Jackson
# network without overtaking has independent exponential sojourn times, with rates x = 1000/7 - 475/auth and
# y = 1000/12 - 475/store. So P(T > t) = (y e^(-xt) - x e^(-yt)) / (y - x). The p99 in ms:
#              store 7     8     9    10    11
#   auth 4         362   276   248   236   228
#   auth 5         323   221   183   164   153
#   auth 6         316   212   172   151   139
# ANSWER: auth 5, store 8 (13 in all), and no other. Every split of 12 misses.
# Traps: the utilization law gives only (4, 6). (4, 11) meets the objective and cannot lose an instance, so a search
# that only removes instances may end at 15. Sizing each service with the other unlimited gives (4, 8), which misses.
name: size-tandem
run: {duration: 10m, warmup: 20s}
slo: {latency: {p99: 235ms}}
services:
  front: {external: true, workers: 10000, endpoints: {get: [{call: auth.check}, {call: store.read}]}}
  auth: {instances: 4, balancer: random, endpoints: {check: [{compute: {exponential: {mean: 7ms}}}]}}
  store: {instances: 12, balancer: random, endpoints: {read: [{compute: {exponential: {mean: 12ms}}}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 475/s}}}
