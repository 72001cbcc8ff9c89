# What no random model has: closed users beside open ones, and a health check.
run: {duration: 60s, warmup: 5s}
slo: {availability: 95%, latency: {p90: 6s}}
failure_rates: {instance: none, dependency: none, surge: none, restart: none, bad_push: none}
policies: {client: [{timeout: 20s}], again: [{retry: {attempts: 2, another: true}}]}
services:
  front: {threading: async, endpoints: {buy: [{call: back.work, policy: again}]}}
  back:
    instances: 2
    workers: 2
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}
    endpoints: {work: [{compute: {gamma: {mean: 400ms, cv: 0.5}}}]}
workloads:
  users: {target: front.buy, policy: client, arrivals: {poisson: {rate: 4/s}}}
  staff: {target: front.buy, closed: {users: 2, think: 2s}}
