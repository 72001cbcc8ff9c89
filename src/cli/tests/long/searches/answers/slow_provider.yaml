# A timeout of 1.5 s meets the p99, and the error budget pays for the requests that it fails in the incident.
run: {duration: 2m, warmup: 10s}
slo: {period: 30d, availability: 99.5%, latency: {p99: 1.5s}}
policies:
  pay: [{timeout: 3s}]
services:
  shop: {workers: 200, endpoints: {buy: [{call: provider.charge, policy: pay}]}}
  provider:
    external: true
    workers: 500
    endpoint_kinds: {charge: idempotent_write}
    endpoints: {charge: [{compute: {lognormal: {p50: 120ms, p99: 900ms}}}]}
workloads:
  buyers: {target: shop.buy, arrivals: {poisson: {rate: 30/s}}}
faults:
  - {at: 40s, for: 60s, slow: {service: provider, factor: 10}}
