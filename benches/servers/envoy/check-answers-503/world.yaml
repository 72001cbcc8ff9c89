duration: 80
rate: 40
hosts: 3
workers: 4
mean_ms: 100
cv: 0.5
faults: [{kind: unhealthy, hosts: [0], start: 20, end: 50}]
