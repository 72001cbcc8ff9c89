duration: 90
rate: 50
hosts: 3
workers: 4
mean_ms: 100
cv: 0.5
faults: [{kind: kill, hosts: [0], start: 35, end: 45}, {kind: slow, hosts: [0], start: 45, end: 65, value: 5}]
