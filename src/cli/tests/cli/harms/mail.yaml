# 22/s x 0.5 s keep 11 workers busy: 5 mailers have 10, and 6 have 12.
run: {duration: 5m, warmup: 20s}
slo: {availability: 99.9%, queues: {mail: {delay: {p99: 60s}}}}
services:
  front: {instances: 2, workers: 8, endpoints: {post: [{compute: 2ms}, {publish: mail}]}}
  mailer:
    instances: 8
    workers: 2
    endpoints: {send: [{compute: {exponential: {mean: 500ms}}}]}
queues:
  mail: {consumer: mailer.send}
workloads:
  signups: {target: front.post, arrivals: {poisson: {rate: 22/s}}}
