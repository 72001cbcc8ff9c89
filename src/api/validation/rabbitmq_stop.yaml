# RabbitMQ 3.10.8, a quorum queue. A consumer holds ten messages when it cancels its subscription, and acknowledges them
# ten seconds later. With a `grace` that is too short for that, it closes its channel first.
name: rabbitmq_stop
run: {duration: 60s, warmup: 0s, seed: 1, replications: 1}
services:
  producer: {workers: 10, endpoints: {send: [{publish: jobs}]}}
  worker: {workers: 10, endpoints: {handle: [{wait: 11s}]}}
queues:
  jobs: {preset: rabbitmq, consumer: worker.handle, prefetch: 50}
workloads:
  publishers: {target: producer.send, batch: {size: 10, at: 1s}}
deployments:
  - {service: worker, at: 2s, strategy: {rolling: {max_surge: 1, max_unavailable: 0}}}
