# Chain with deadlines, waitForReady, retries. The whole last tier restarts while waiting calls fill the front.
client:
  callee: front
  rate: 40
  length: 80
services:
  front:
    instances: 2
    p50: 40
    p99: 100
    slots: 16
    callee: stock
  stock:
    instances: 3
    p50: 60
    p99: 200
    slots: 8
    unavailable: 0.25
fault:
  kind: kill
  instances:
  - 0
  - 1
  - 2
  at: 20
  length: 13
port: 25340
