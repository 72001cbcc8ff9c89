duration: 80
rate: 60
hosts: 2
workers: 4
mean_ms: 150
cv: 0.5
faults: []
