duration: 80
rate: 20
hosts: 1
workers: 4
mean_ms: 100
cv: 0.5
faults: [{kind: error, hosts: [0], start: 20, end: 22, value: 1.0}]
