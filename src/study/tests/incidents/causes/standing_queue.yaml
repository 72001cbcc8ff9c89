# The end of the failures is no recovery while responses stay slow.
# The fault fills the queue with 3 s of work. At a utilization of 99 %, that takes 300 s to drain, and at 50 % only 3 s.
run: {duration: 60s}
slo: {availability: 99%, latency: {p90: 500ms}}
services: {s: {workers: 1, queue: {capacity: 30}, endpoints: {e: [compute: 99ms]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 15s, for: 10s, slow: {service: s, factor: 10}}]

#> explain
#= bursts[*].end.recovered == [`false`] && bursts[0].to_s < `30`

#> explain
#+ services.s.endpoints.e.0.compute=50ms
#= bursts[*].end.recovered == [`true`]
