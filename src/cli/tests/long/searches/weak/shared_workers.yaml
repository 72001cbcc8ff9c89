run: {duration: 4m}
slo: {availability: 99.9%, workloads: {proxied: {availability: 50%}}}
policies: {browser: [{timeout: 30s}]}
services:
  gateway: {workers: 16, endpoints: {login: [{compute: 20ms}], proxy: [{call: backend.get}]}}
  backend: {workers: 200, endpoints: {get: [{compute: {lognormal: {p50: 80ms, p99: 800ms}}}]}}
workloads:
  logins: {target: gateway.login, policy: browser, arrivals: {poisson: {rate: 10/s}}}
  proxied: {target: gateway.proxy, policy: browser, arrivals: {poisson: {rate: 10/s}}}
