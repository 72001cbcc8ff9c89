# Priority failover, active health checks, max_requests. Three primaries of four die and the standby is too small.
duration: 80
rate: 75
hosts: 6
workers: 3
mean_ms: 170
cv: 0.5
faults:
- kind: kill
  hosts:
  - 0
  - 1
  - 2
  start: 15
  end: 60
