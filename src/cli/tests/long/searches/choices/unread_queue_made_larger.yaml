run: {duration: 60s}
slo: {availability: 99%, queues: {notes: {lost: 100%}}}
policies: {client: [{timeout: 2s}]}
services:
  api: {workers: 8, endpoints: {create: [{publish: notes}]}}
  meter: {endpoints: {record: [{compute: 5ms}]}}
queues:
  notes: {consumer: meter.record, capacity: 100, when_full: block, producer: {timeout: 10m, retries: 0}}
workloads:
  writers: {target: api.create, policy: client, arrivals: {poisson: {rate: 10/s}}}
faults: [{at: 5s, for: 40s, crash: {service: meter}}]
