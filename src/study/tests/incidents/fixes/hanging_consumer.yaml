# A consumer that hangs is restarted.
run: {duration: 60s}
slo: {queues: {hooks: {delay: {p99: 2s}}}}
services:
  api: {endpoints: {event: [publish: hooks]}}
  sender: {endpoints: {send: [{if: sent, above: 80, then: [wait: 100h], else: [increase: sent]}]}}
variables: {sent: {scope: instance}}
queues: {hooks: {consumer: sender.send, ack_timeout: none}}
workloads: {u: {target: api.event, arrivals: {deterministic: {rate: 2/s}}}}

#> fixes
#= length(search.recoveries[?settings.deployments || settings.faults]) > `0`
