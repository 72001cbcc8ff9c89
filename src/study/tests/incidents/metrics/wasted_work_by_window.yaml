# Wasted work is not that of the window in which it ends.
# One worker of `db` always works for a patient user, and the other for callers that give up.
run: {duration: 200s}
policies: {p: [timeout: 1s]}
services:
  db: {workers: 2, endpoints: {scan: [compute: 5s]}}
  web: {endpoints: {get: []}}
workloads:
  patient: {target: db.scan, closed: {users: 1, think: 1ms}}
  gone: {target: db.scan, policy: p, arrivals: {deterministic: {rate: 0.2/s}}}
  users: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}
faults: [{at: 50s, for: 100s, crash: {service: web}}]

#> explain
#= bursts[0].peak.wasted | @ >= `0.47` && @ <= `0.53`
