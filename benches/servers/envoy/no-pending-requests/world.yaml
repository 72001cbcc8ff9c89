duration: 80
rate: 60
hosts: 3
workers: 8
mean_ms: 200
cv: 0.5
faults: []
