# 50 prices are loaded in the warm-up and expire after the run. Later 2 % of the requests miss, and take 1.5 s.
# Reads time out and are dropped, so a small database does not pile up work; it only fails.
name: late-expiry
run: {duration: 5m, warmup: 4m, seed: 7}
slo: {availability: 99.5%, latency: {p99: 3s}}
policies: {lookup: [timeout: 5s]}
services:
  prices:
    workers: 1000
    threading: async
    endpoints:
      get:
        - cache: {keys: {count: 50}, ttl: 5m, coalesce: true, miss: [{call: db.quote, policy: lookup}]}
        - compute: 1ms
  db: {workers: 12, queue: {capacity: 4}, abandoned: drop_queued, endpoints: {quote: [{compute: {gamma: {mean: 1500ms, cv: 0.3}}}]}}
workloads:
  shoppers: {target: prices.get, arrivals: {poisson: {rate: 8/s}}}
