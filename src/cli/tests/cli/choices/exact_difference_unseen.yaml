run: {duration: 5m, replications: 4}
slo: {availability: 99%, queues: {invoices: {delay: {p95: 20s}}}}
services:
  ledger: {workers: 20, endpoints: {close: [{compute: 1ms}, {publish: invoices}]}}
  typesetter: {instances: 2, workers: 2, admission: {concurrency_limit: {fixed: 2}}, endpoints: {pdf: [{compute: 600ms}]}}
queues:
  invoices: {consumer: typesetter.pdf, prefetch: 30, redelivery: 1s, max_deliveries: 3}
workloads: {branches: {target: ledger.close, batch: {size: 36, every: 15s}}}
