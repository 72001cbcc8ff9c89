run: {duration: 60s}
slo: {availability: 99%}
services:
  app: {threading: async, endpoints: {ask: [{call: vendor.answer}]}}
  vendor: {external: true, workers: 100, admission: {rate_limit: {token_bucket: {rate: 20/s, burst: 20}}}, endpoints: {answer: [{wait: 200ms}]}}
workloads: {people: {target: app.ask, arrivals: {poisson: {rate: 30/s}}}}
