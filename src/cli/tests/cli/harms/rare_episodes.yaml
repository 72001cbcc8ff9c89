# Each of four instances is down a tenth of the time, and a request tries all of them.
run: {duration: 30m}
policies: {p: [{retry: {attempts: 4, another: true}}]}
services: {s: {instances: 4, workers: 9, balancer: round_robin, endpoints: {e: [{compute: 1ms}]}}}
faults: [{mtbf: {exponential: {mean: 9s}}, mttr: {exponential: {mean: 1s}}, each: instance, crash: {service: s}}]
workloads: {w: {target: s.e, policy: p, arrivals: {poisson: {rate: 100/s}}}}
