# A hundred clients with their own state, ten calls a second each, and a server that fails at random.
name: retries
run: {duration: 100s, warmup: 0s, seed: 32, replications: 8}
network:
  links:
    - {from: clients, to: server, latency: {exponential: {mean: 10ms}}}
    - {from: server, to: clients, latency: {exponential: {mean: 10ms}}}
policies:
  no_retries:     []
  three_retries:  [{retry: {attempts: 4, backoff: 0s}}]
  # A bucket of five tokens: a call puts in a tenth, a retry takes one.
  adaptive_10pct: [{retry: {attempts: 100, backoff: 0s, budget: {tokens: {capacity: 5, cost: 1, refund: 0, deposit: 0.1}}}}]
  # No retry once more than a tenth of the calls has failed.
  breaker_10pct:  [{retry: {attempts: 4, backoff: 0s, budget: {failure_rate: 10%}}}]
services:
  clients:
    instances: 100
    threading: async
    endpoints:
      ask:
        - call: server.handle
          policy: no_retries
  server:
    threading: async
    endpoints:
      handle: [{fail: 1%}]
workloads:
  users: {target: clients.ask, arrivals: {poisson: {rate: 1000/s}}}
