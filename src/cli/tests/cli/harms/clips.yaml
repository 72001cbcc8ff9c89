# 36 workers take 4 s for a clip: at most 9/s.
run: {duration: 8m, warmup: 30s}
slo: {queues: {clips: {delay: {p95: 3m}}}}
queues: {clips: {consumer: encoder.convert, ack_timeout: 10m}}
services:
  upload: {workers: 10, endpoints: {put: [{publish: clips}]}}
  encoder: {instances: 12, workers: 3, endpoints: {convert: [{compute: {gamma: {mean: 4s, cv: 0.5}}}]}}
workloads:
  creators: {target: upload.put, arrivals: {poisson: {rate: 5.6/s}}}
