# A large Kafka group, in which the cost of a message must not depend on partitions and consumers.
name: consumer-group
run: {duration: 1m}

services:
  api: {workers: 50, endpoints: {track: [{publish: events}]}}
  consumer: {instances: 40, workers: 1, endpoints: {handle: [{compute: 10ms}]}}

queues:
  events: {preset: kafka, partitions: 200, consumer: consumer.handle}

workloads:
  users: {target: api.track, arrivals: {poisson: {rate: 200/s}}}
