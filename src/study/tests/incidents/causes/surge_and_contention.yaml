# The cause is the surge and not the contention that requests run into.
# The surge leaves far more requests than can be served in time, with or without contention.
run: {duration: 30s}
policies: {c: [{retry: {attempts: 4}}, timeout: 1s]}
services: {db: {workers: 500, cores: 2, contention: {alpha: 2%, beta: 0.01%}, endpoints: {q: [compute: 40ms]}}}
workloads: {u: {target: db.q, policy: c, arrivals: {poisson: {rate: 25/s}}}}
faults: [{at: 10s, for: 2s, surge: {workload: u, factor: 12}}]

#> fixes
#= bursts[0].roots[0].kind == 'contention'
#= search.left_out[?is_cause[0]].path == ['faults.0']
# It fails to the end of the run, 18 s after the surge.
#= bursts[0].end.after_root_s == `18`
