# Apache Dubbo 3.3.6 with its defaults: one consumer, and two providers whose handlers sleep. There is no registry.
# The changes in cases.csv give the scenarios.
name: dubbo
run: {duration: 60s, warmup: 0s, seed: 1, replications: 20}
policies:
  dubbo: [{preset: dubbo}]
services:
  consumer: {workers: 2000, endpoints: {ask: [{call: provider.work, policy: dubbo}]}}
  provider:
    instances: 2
    workers: 200
    queue: {capacity: 0}
    balancer: {preset: dubbo}
    endpoints: {work: [{compute: 100ms}]}
workloads:
  users: {target: consumer.ask, arrivals: {poisson: {rate: 15/s}}}
