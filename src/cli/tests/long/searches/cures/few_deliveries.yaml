run: {duration: 2m}
slo: {queues: {work: {delay: {p99: 1m}, lost: 0.1%}}}
services:
  front: {endpoints: {submit: [{publish: work}]}}
  worker: {workers: 4, endpoints: {handle: [{compute: 20ms}, {call: api.get}]}}
  api: {workers: 4, endpoints: {get: [{compute: 10ms}]}}
queues:
  work: {consumer: worker.handle, ack_timeout: 10m, max_deliveries: 5}
workloads:
  jobs: {target: front.submit, arrivals: {poisson: {rate: 5/s}}}
