# How many attempts are too many? The checkout meets its payment slowdown with one to five attempts per call
# at the gateway, at half to twice the load of the model. What usually limits a retry storm is off or loose: the retry
# budget is 100 %, there is no breaker and no bounded queue in front of payment, and orders hold no worker while they wait.
#
# Here, two are too many. Each retry repeats everything below it, including the order's own second attempt at payment, and
# every charge that has timed out is still computed. So a second attempt lowers availability at every load. At the higher
# loads, the shop does not recover in the minute and a half after payment is fast again. At 400 req/s, it does not recover
# even in a run of 15 minutes (a metastable failure: Bronson et al., HotOS 2021). No number of attempts meets the SLOs.
name: retry-storm
model: ../models/checkout.yaml
set:
  run.duration: 4m                                  # the slowdown at 2 m, and time to recover from it
  policies.interactive.retry.budget.ratio: 100%     # every call may retry
  policies.charge: [{retry: {attempts: 2, backoff: 20ms, jitter: full}}, {timeout: 300ms}]
  services.payment.queue.capacity: 100000
  services.order.threading: async
vary:
  policies.interactive.retry.attempts: [1, 2, 3, 5]
  workloads.shoppers.arrivals.poisson.rate: {from: 100/s, to: 400/s, steps: 7}
sampling: grid
replications: {min: 4, max: 8, until: {metric: shoppers.availability, half_width: 0.5%}}
metrics: [shoppers.availability, shoppers.latency.p99, shoppers.time_to_recover]
