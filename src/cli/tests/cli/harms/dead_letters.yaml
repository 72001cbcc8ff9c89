# Of each 8 messages, the consumer admits one at each of two deliveries.
run: {duration: 10m}
slo: {availability: 99.9%, queues: {work: {delay: {p90: 10s}}}}
services:
  intake: {workers: 10, endpoints: {add: [{publish: work}]}}
  handler: {admission: {concurrency_limit: {fixed: 1}}, endpoints: {run: [{wait: 1s}]}}
queues:
  work: {preset: sqs, consumer: handler.run, prefetch: 50, ack_timeout: 2s, max_deliveries: 2}
workloads: {bursts: {target: intake.add, batch: {size: 8, every: 10s}}}
