duration: 80
rate: 40
hosts: 4
workers: 8
mean_ms: 100
cv: 0.5
faults: [{kind: error, hosts: [0, 1, 2], start: 20, end: 50, value: 1.0}]
