name: metastable
run: {duration: 10m, seed: 7}
slo: {availability: 99%, latency: {p99: 500ms}}

policies:
  client:
    - retry: {attempts: 2, backoff: 0s}
    - timeout: 1s

services:
  db:
    workers: 1
    endpoints:
      query: [{compute: {exponential: {mean: 3.333333ms}}}]

workloads:
  users: {target: db.query, policy: client, arrivals: {poisson: {rate: 200/s}}}

faults:
  - {at: 1m, for: 10s, pause: {service: db}}
