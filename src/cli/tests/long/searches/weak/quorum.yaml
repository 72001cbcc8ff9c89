# Two of three, with a yearly figure.
#
# Catalogue: crashes of a-1, b-1 and c-1. (`front` is taken never to fail.)
# ANSWER: no single fault breaks it. The minimal sets are {a, b}, {a, c} and {b, c}.
# Derivation: each replica is down with u = MTTR / (MTBF + MTTR), independently. Unavailability U = 3u^2 - 2u^3.
# Outages begin at the rate 3u(1-u)^2 x 2/MTBF.
#   MTBF 90 s, MTTR 10 s (scenario `often`): U = 2.8 %; a plain long run can confirm it.
#   MTBF 90 d, MTTR 1 h: u = 4.6275e-4, U = 6.422e-7 = 20.25 s a year (365 d); 0.01125 outages a year, of 30 min each;
#   P(at least one in a year) = 1.12 %. Plain simulation would need 89 years for each outage; weighting the 8 states
#   by their probabilities needs 8 short runs.
name: weakest-quorum
run: {duration: 30s, warmup: 2s}
slo: {availability: 99%}
x-replica: &replica {workers: 100, endpoints: {read: [{compute: 1ms}]}}
x-often: &often {mtbf: {exponential: {mean: 90s}}, mttr: {exponential: {mean: 10s}}}
services:
  front:
    external: true
    workers: 1000
    endpoints:
      get: [{parallel: [[{call: a.read}], [{call: b.read}], [{call: c.read}]], require: 2}]
  a: *replica
  b: *replica
  c: *replica
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 20/s}}}
scenarios:
  often:
    set: {run.duration: 2h, workloads.users.arrivals.poisson.rate: 2/s}
    faults:
      - {<<: *often, crash: {instance: a-1}}
      - {<<: *often, crash: {instance: b-1}}
      - {<<: *often, crash: {instance: c-1}}
