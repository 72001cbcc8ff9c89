# The largest of 100 tenants sends 19.3 % of 1/s, and its partition handles 0.182/s: short runs look well with any size.
run: {duration: 2m, warmup: 10s}
slo: {queues: {events: {delay: {p99: 5m}}}}
queues:
  events: {consumer: indexer.apply, partitions: 16, sharing: exclusive}
services:
  ingest: {endpoints: {put: [{compute: 2ms}, {publish: events}]}}
  indexer: {instances: 4, workers: 8, endpoints: {apply: [{compute: 5500ms}]}}
workloads:
  tenants: {target: ingest.put, keys: {count: 100, zipf: 1}, arrivals: {poisson: {rate: 1/s}}}
