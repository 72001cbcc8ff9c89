duration: 80
rate: 40
hosts: 5
workers: 4
mean_ms: 100
cv: 0.5
faults: [{kind: kill, hosts: [0, 1], start: 10, end: 75}, {kind: error, hosts: [2], start: 20, end: 70, value: 1.0}]
