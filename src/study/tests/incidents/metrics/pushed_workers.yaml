# Pushed workers get messages and count for the utilization.
run: {duration: 20s}
services: {p: {endpoints: {e: [publish: q]}}, c: {endpoints: {e: [compute: 100ms]}}}
queues: {q: {consumer: c.e}}
workloads: {u: {target: p.e, arrivals: {deterministic: {rate: 15/s}}}}
config: {pushes: [{at: 10s, set: {services.c.workers: 5}}]}

#> run
# 30 s of work, and workers for 10 s + 5 × 10 s.
#= metrics."services.c.utilization".mean | @ >= `0.49` && @ <= `0.51`
