# Least request, failure-percentage outlier detection, retries under the default limit. Two hosts of six fail often, and a third is slow.
duration: 80
rate: 75
hosts: 6
workers: 6
mean_ms: 180
cv: 0.5
faults:
- kind: error
  hosts:
  - 0
  - 1
  start: 8
  end: 70
  value: 0.85
- kind: slow
  hosts:
  - 4
  start: 25
  end: 65
  value: 6
