# Only the first burst of a cause has an onset.
# The timeouts of the last requests come after the fault has ended.
run: {duration: 40s}
policies: {quick: [timeout: 100ms], patient: [timeout: 15s]}
services: {db: {workers: 1000, endpoints: {get: []}}}
workloads:
  a: {target: db.get, policy: quick, arrivals: {deterministic: {rate: 100/s}}}
  b: {target: db.get, policy: patient, arrivals: {deterministic: {rate: 100/s}}}
faults: [{at: 5s, for: 2s, crash: {service: db, mode: blackhole}}]

#> explain
#= bursts[1].roots[0].key == 'faults.0'
#= type(bursts[0].root_to_user_s) == 'number' && bursts[1].root_to_user_s == `null`
