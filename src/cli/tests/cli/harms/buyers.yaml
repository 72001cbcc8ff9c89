# Only the few buyers need `psp`, which is down for 4 h in every 724.
run: {duration: 60s, warmup: 5s}
slo: {availability: 99.9%, latency: {p99: 500ms}}
policies: {client: [{timeout: 1s}]}
services:
  web: {workers: 64, endpoints: {pay: [{compute: 2ms}, {call: psp.charge}], browse: [{compute: 2ms}]}}
  psp: {external: true, workers: 8, endpoints: {charge: [{wait: 50ms}]}}
workloads:
  buyers: {target: web.pay, policy: client, arrivals: {poisson: {rate: 4/s}}}
  lookers: {target: web.browse, policy: client, arrivals: {poisson: {rate: 76/s}}}
failure_rates:
  instance: {refusing: none, silent: none, slow: none, failing: none}
  dependency: {refusing: {mtbf: 30d, mttr: 4h}, silent: none, slow: none, failing: none}
  surge: none
  restart: none
  bad_push: none
