# Local rate limit, weighted round robin, retries with back-off. The heaviest host fails most requests, then a light one too.
duration: 80
rate: 70
hosts: 4
workers: 8
mean_ms: 90
cv: 0.7
faults:
- kind: error
  hosts:
  - 0
  start: 10
  end: 65
  value: 0.8
- kind: error
  hosts:
  - 2
  start: 35
  end: 65
  value: 0.5
