# Slow start, active health checks, connection and pending limits. Half the fleet restarts; the rest stays overloaded while it warms up.
duration: 80
rate: 72
hosts: 4
workers: 4
mean_ms: 165
cv: 0.4
faults:
- kind: kill
  hosts:
  - 0
  - 1
  start: 22
  end: 44
