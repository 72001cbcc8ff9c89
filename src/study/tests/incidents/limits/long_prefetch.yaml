run: {duration: 12m}
slo: {queues: {scans: {lost: 1%}}}
services:
  inbox: {workers: 4, endpoints: {drop: [{publish: scans}]}}
  reader: {workers: 2, endpoints: {parse: [{compute: 700ms}]}}
queues:
  scans: {consumer: reader.parse, prefetch: 150, ack_timeout: 20s, max_deliveries: 3}  # declared: conf/app.yml:4; a note
workloads:
  upload: {target: inbox.drop, batch: {size: 600, at: 5s}}

# More deliveries lose no message within the run, but only because they stay in the queue.
#> fixes raise:max_deliveries
#= fixes[?holds || length(drawbacks) == `0`] == `[]`

#> advice
#= !contains(diagnosis.incidents[0].limits[].key, 'max_deliveries')
#= diagnosis.incidents[0].limits[0].[location, declared_at] == ['long_prefetch.yaml:7', 'app.yml:4']
#= diagnosis.incidents[0].limits[0].count == diagnosis.incidents[0].affected
#= contains(diagnosis.incidents[0].limits[:3].join(' ', [path, value, side]), 'queues.scans.ack_timeout 20s low')
#= contains(fixes[].ids[], 'raise:ack_timeout') && contains(fixes[].ids[], 'lower:prefetch')
