# Retries, retry throttling, deadline, round robin. A flaky service loses two instances of three and overloads.
client:
  callee: stock
  rate: 60
  length: 80
services:
  stock:
    instances: 3
    p50: 80
    p99: 240
    slots: 4
    unavailable: 0.2
fault:
  kind: kill
  instances:
  - 0
  - 1
  at: 20
  length: 25
port: 25300
