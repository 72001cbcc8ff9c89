# Per-try timeout, retry budget, outlier detection with an ejection cap. Two hosts of five freeze; only one may be ejected.
duration: 80
rate: 60
hosts: 5
workers: 8
mean_ms: 120
cv: 0.5
faults:
- kind: freeze
  hosts:
  - 0
  - 3
  start: 12
  end: 62
