duration: 80
rate: 60
hosts: 2
workers: 3
mean_ms: 100
cv: 0.5
faults: []
