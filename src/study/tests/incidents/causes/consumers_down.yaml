# All consumers are down from 10 s to 130 s. The incident lasts until no message is older than the SLO allows. The backlog of 120 s
# falls by a second each second, as the consumers are twice as fast as the load.
run: {duration: 6m, warmup: 10s}
slo: {queues: {q: {delay: {p99: 60s}}}}
services:
  web: {workers: 9, endpoints: {put: [{publish: q}]}}
  lab: {instances: 2, workers: 4, endpoints: {send: [{compute: {exponential: {mean: 100ms}}}]}}
queues: {q: {consumer: lab.send}}
workloads: {u: {target: web.put, arrivals: {poisson: {rate: 40/s}}}}
faults: [{at: 10s, for: 2m, crash: {service: lab}}]

#> explain
#= diagnosis.incidents[0].root_causes[0].[mechanism, behind.mechanism, behind.at] == ['no_consumer', 'down', 'lab']
#= diagnosis.incidents[0].span_s | [0] > `9` && [0] < `11` && [1] > `185` && [1] < `195`
