# With 3 instances or fewer, a rare surge makes prefetched messages pass `ack_timeout`, and results are written twice.
name: lab-results
run: {duration: 3m, warmup: 10s, seed: 53}
slo: {availability: 99.9%, queues: {samples: {delay: {p95: 1m}}}}
stores: {records: {owner: lab}}
orders: {workload: wards, effects: [records.result]}
services:
  desk: {workers: 8, endpoints: {send: [{compute: 2ms}, {publish: samples}]}}
  lab: {instances: 6, endpoints: {analyse: [{compute: 200ms}, {write: records.result}]}}
queues: {samples: {consumer: lab.analyse, prefetch: 200, ack_timeout: 30s, max_deliveries: 5}}
workloads: {wards: {target: desk.send, keys: {count: 5000}, arrivals: {poisson: {rate: 7/s}}}}
faults: [{mtbf: {exponential: {mean: 40m}}, mttr: 20s, surge: {workload: wards, factor: 4}}]
