# The batch has no SLO, so refusing it is a fix with a price. The dead letters have not waited for minutes.
run: {duration: 3m}
slo: {queues: {replies: {delay: {p99: 1m}, lost: 0.1%}}}
stores: {state: {owner: saga}}
services:
  sender: {workers: 20, endpoints: {send: [{compute: {exponential: {mean: 20ms}}}, {publish: replies}]}}
  saga:
    instances: 2
    workers: 8
    endpoints: {gather: [{read: state.row}, {wait: {lognormal: {p50: 10ms, p99: 30ms}}}, {write: state.row, if_unchanged: true}]}
queues:
  replies: {consumer: saga.gather, max_deliveries: 6}
workloads:
  trickle: {target: sender.send, arrivals: {poisson: {rate: 1/s}}}
  campaign: {target: sender.send, batch: {size: 1000, at: 30s}}
#> explain
#= diagnosis.incidents[].symptom == ['dead_letters'] && max(diagnosis.tails[].slow.mean_ms) < `10000`
#> fixes concurrency_limit
#= length(fixes[0].drawbacks[?contains(@, '`campaign` fail')]) == `1`
#> advice
#= contains(fixes[?holds].ids[], 'single_writer')
