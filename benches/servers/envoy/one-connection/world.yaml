duration: 80
rate: 20
hosts: 3
workers: 4
mean_ms: 100
cv: 1.0
faults: []
