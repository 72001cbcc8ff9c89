# Twenty jobs an hour take 10 minutes each, and may take 13. Workers that are half as fast finish none of them in time.
run: {duration: 4h}
slo: {queues: {jobs: {delay: {p95: 13m}}}}
services:
  front: {endpoints: {submit: [{publish: jobs}]}}
  worker:
    autoscale: {max: 20, cooldown: 1m, metrics: [{queue: jobs, per_instance: 1}]}
    endpoints: {run: [{compute: 10m}]}
queues:
  jobs: {consumer: worker.run, ack_timeout: none}
workloads:
  users: {target: front.submit, arrivals: {poisson: {rate: 20/h}}}
