# Keepalive, deadline, retries, round robin. One instance of three freezes.
client:
  callee: stock
  rate: 50
  keepalive: true
  length: 80
services:
  stock:
    instances: 3
    p50: 60
    p99: 200
    slots: 20
    unavailable: 0.1
fault:
  kind: freeze
  instances:
  - 0
  at: 15
  length: 40
port: 25320
