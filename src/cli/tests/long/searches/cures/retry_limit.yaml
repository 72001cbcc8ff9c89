run: {duration: 60s}
slo: {availability: 99.9%}
policies:
  mesh: [{retry: {preset: istio, retry_on: [unavailable], budget: {envoy: {share: 0%, min_concurrency: 3}}}}]
services:
  gateway: {proxy: envoy, threading: async, endpoints: {get: [{call: app.get, policy: mesh}]}}
  app:
    instances: 3
    workers: 50
    startup: 5s
    balancer: {preset: envoy}
    discovery: {kubernetes: {propagation: {uniform: {low: 1s, high: 3s}}}}
    endpoints: {get: [{compute: 40ms}]}
workloads:
  users: {target: gateway.get, arrivals: {poisson: {rate: 300/s}}}
deployments:
  - {service: app, at: 10s, strategy: {rolling: {max_surge: 1, max_unavailable: 0}}}
