# Buyers wait for the hot keys of `stock`, and never for the consumer of `mails`.
run: {duration: 40s, warmup: 10s}
slo: {latency: {p99: 1.5s}}
queues: {mails: {preset: kafka, partitions: 12, consumer: mailer.send}}
services:
  order:
    workers: 200
    endpoints:
      place:
        - transaction:
            protocol: xa
            on_conflict: wait
            prepare_timeout: 4s
            participants: [{work: stock.take, keys: {count: 5000, zipf: 0.8}}, {work: pay.charge, keys: {count: 1000000}}]
        - publish: mails
  stock: {workers: 60, endpoints: {take: [{compute: 10ms}]}}
  pay: {workers: 300, endpoints: {charge: [{wait: {lognormal: {p50: 150ms, p99: 900ms}}}]}}
  mailer: {workers: 20, endpoints: {send: [{wait: 30ms}]}}
workloads:
  buyers: {target: order.place, arrivals: {poisson: {rate: 150/s}}}
