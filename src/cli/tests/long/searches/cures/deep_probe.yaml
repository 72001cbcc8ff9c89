run: {duration: 5m}
slo: {availability: 99.9%}
policies: {query: [{timeout: 5s}]}
services:
  web:
    instances: 2
    threading: async
    discovery: {kubernetes: {readiness: {endpoint: health}}}
    endpoints: {page: [{compute: 10ms}], post: [{call: db.insert, policy: query}], health: [{call: db.ping, policy: query}]}
  db: {workers: 50, endpoints: {insert: [{compute: 5ms}], ping: [{compute: 1ms}]}}
workloads:
  readers: {target: web.page, arrivals: {poisson: {rate: 10/s}}}
  writers: {target: web.post, arrivals: {poisson: {rate: 2/s}}}
