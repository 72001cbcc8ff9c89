duration: 80
rate: 40
hosts: 3
workers: 8
mean_ms: 100
cv: 0.5
faults: [{kind: slow, hosts: [0], start: 10, end: 70, value: 10}]
