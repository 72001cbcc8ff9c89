# Hedging on per-try timeout, max_retries, route timeout. Two hosts of five become eight times slower.
duration: 80
rate: 55
hosts: 5
workers: 24
mean_ms: 130
cv: 0.6
faults:
- kind: slow
  hosts:
  - 1
  - 2
  start: 15
  end: 65
  value: 8
