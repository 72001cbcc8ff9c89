run: {duration: 60s}
slo: {queues: {jobs: {delay: {p90: 10s}}}}
services:
  web: {endpoints: {post: [{publish: jobs}]}}
  worker: {workers: 1, endpoints: {run: [{compute: 100ms}]}}
queues: {jobs: {consumer: worker.run}}
workloads:
  users: {target: web.post, arrivals: {poisson: {rate: 7/s}}}
faults: [{at: 10s, for: 14s, pause: {service: worker}}]
