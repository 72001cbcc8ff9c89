# Clients who update one record by optimistic concurrency: each reads its version, writes if it is
# unchanged, and comes back after a back-off when another was faster. Every message takes |N(10, 2)| ms
# one way; the handler's waits are those of the answer to the read and of the write.
name: backoff
run: {duration: 10m, warmup: 0s, seed: 31, replications: 400}
network:
  within_zone: {latency: {normal: {mean: 10ms, sd: 2ms}}}
policies:
  none:         [{retry: {attempts: 100, backoff: 0s, retry_on: [conflict]}}]
  exponential:  [{retry: {attempts: 100, backoff: {exponential: {initial: 10ms, factor: 2, max: 2s}}, retry_on: [conflict]}}]
  equal:        [{retry: {attempts: 100, backoff: {exponential: {initial: 10ms, factor: 2, max: 2s}}, jitter: equal, retry_on: [conflict]}}]
  full:         [{retry: {attempts: 100, backoff: {exponential: {initial: 10ms, factor: 2, max: 2s}}, jitter: full, retry_on: [conflict]}}]
  decorrelated: [{retry: {attempts: 100, backoff: {exponential: {initial: 5ms, factor: 2, max: 2s}}, jitter: decorrelated, retry_on: [conflict]}}]
stores:
  rows: {owner: database}
services:
  database:
    threading: async
    endpoints:
      update:
        - read: rows.row
        - wait: {normal: {mean: 10ms, sd: 2ms}}
        - wait: {normal: {mean: 10ms, sd: 2ms}}
        - write: rows.row
          if_unchanged: true
workloads:
  clients: {target: database.update, policy: none, batch: {size: 10, at: 0s}}
