duration: 80
rate: 50
hosts: 2
workers: 4
mean_ms: 100
cv: 0.5
faults: [{kind: slow, hosts: [0, 1], start: 25, end: 55, value: 3}]
