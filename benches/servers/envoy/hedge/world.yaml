duration: 80
rate: 40
hosts: 3
workers: 8
mean_ms: 150
cv: 1.5
faults: []
