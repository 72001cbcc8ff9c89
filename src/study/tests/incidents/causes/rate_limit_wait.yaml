# A chain ends at a rate limit that holds a call back.
# The limit lets two calls a second through, however fast they are answered.
run: {duration: 10s}
policies:
  p: [timeout: 1s, rate_limit: {token_bucket: {rate: 2/s, burst: 1}, max_wait: 1m}]
services: {api: {workers: 10, endpoints: {get: [compute: 600ms]}}}
workloads: {u: {target: api.get, policy: p, arrivals: {deterministic: {rate: 10/s}}}}

#> explain
#= bursts[0].chains[?contains(words, 'held back')] | length(@) > `0` && length([?contains(words, 'computes')]) == `0`
