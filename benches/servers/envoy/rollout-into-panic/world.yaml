# Active health checks, panic threshold, retries on other hosts. A bad rollout reaches two hosts of six, then four.
duration: 80
rate: 50
hosts: 6
workers: 6
mean_ms: 80
cv: 0.6
error_status: 503
faults:
- kind: unhealthy
  hosts:
  - 0
  - 1
  start: 10
  end: 62
- kind: unhealthy
  hosts:
  - 2
  - 3
  start: 30
  end: 62
