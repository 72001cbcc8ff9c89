run: {duration: 3m, warmup: 20s}
slo: {availability: 99.9%, queues: {events: {delay: {p99: 5s}}}}
services:
  ingest: {instances: 2, workers: 8, endpoints: {post: [{compute: 2ms}, {publish: events}]}}
  indexer:
    instances: 2
    workers: 4
    endpoints: {index: [{compute: {exponential: {mean: 150ms}}}]}
queues:
  events:
    consumer: indexer.index
    partitions: 4   # created years ago
    sharing: exclusive
workloads:
  devices: {target: ingest.post, keys: {count: 10000}, arrivals: {poisson: {rate: 30/s}}}
