run: {duration: 6m}
slo: {latency: {p90: 1s}}
policies:
  rates:
    - fallback: {}
    - circuit_breaker: {window: {consecutive: 5}, open_for: 10s, half_open_calls: 1000, half_open_minimum: 2}
    - timeout: 10s
services:
  till: {workers: 4, threading: async, endpoints: {quote: [{call: fx.get, policy: rates}]}}
  fx: {external: true, workers: 8, endpoints: {get: [{compute: 20ms}]}}
workloads:
  tourists: {target: till.quote, arrivals: {poisson: {rate: 8/s}}}
faults:
  - {at: 30s, for: 4m, crash: {service: fx, mode: blackhole}}
