run: {duration: 20s, warmup: 2s}
slo: {availability: 99%}
policies: {p: [{timeout: 300ms}]}
services:
  s: {workers: 1, endpoints: {e: [{compute: {exponential: {mean: 60ms}}}]}}
workloads:
  u: {target: s.e, policy: p, arrivals: {poisson: {rate: 10/s}}}
scenarios:
  more: {set: {services.s.workers: 3}}
  real library: {set: {policies.p: [{custom: {implementation: gobreaker}}]}}
