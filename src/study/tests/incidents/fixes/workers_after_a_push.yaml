# Workers that a release makes wait are not priced as cores.
# Requests compute for 10 ms, and some then wait for half a minute.
run: {duration: 60s}
slo: {availability: 97%}
policies: {p: [timeout: 1s]}
services: {s: {workers: 2, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, policy: p, arrivals: {deterministic: {rate: 10/s}}}}
config: {pushes: [{at: 1s, set: {services.s.endpoints.e: [compute: 10ms, choose: [{weight: 99, steps: []}, {weight: 1, steps: [wait: 30s]}]]}}]}

#> fixes raise:workers scale_up
#= cures[?settings."services.s.workers"] | [0].price.cores == `0`
