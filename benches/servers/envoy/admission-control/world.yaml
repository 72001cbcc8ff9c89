duration: 80
rate: 50
hosts: 2
workers: 4
mean_ms: 100
cv: 0.5
faults: [{kind: error, hosts: [0, 1], start: 20, end: 50, value: 0.5}]
