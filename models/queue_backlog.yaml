# A newsletter puts 12,000 mails into a queue at once, on top of the 50 mails a second that a shop sends all the time. How
# long does it take until new mails go out without delay again?
#
# What it shows: only the capacity that is left over reduces a backlog. Four workers with 60 ms per mail send 66.7 a
# second, and 50 new ones arrive. 12,000 ÷ 16.7/s are 12 minutes, in which every order confirmation waits behind the
# newsletter. Twice the workers need a fifth of the time:
# 12,000 ÷ 83.3/s are 2.4 minutes.
#
# An autoscaler that follows the backlog, as KEDA's do, adds instances until it is gone, and so is faster
# still. With `expire_after`, old mails are dropped instead. The numbers are made up.
#
# Try
#   stormglass run models/queue_backlog.yaml --set services.mailer.instances=8
#   stormglass run models/queue_backlog.yaml --set 'services.mailer.autoscale={min: 4, max: 12, metrics: [{queue: mails, per_instance: 500}]}'
#   stormglass run models/queue_backlog.yaml --set queues.mails.expire_after=1m
name: queue-backlog
run: {duration: 20m, warmup: 1m, seed: 1}
slo: {queues: {mails: {delay: {p99: 1m}}}}

services:
  shop:
    workers: 100
    threading: async
    stateful: false
    endpoints: {order: [{compute: 1ms}, {publish: mails}]}
  mailer:
    instances: 4
    startup: 10s
    endpoint_kinds: {send: write}
    endpoints: {send: [{compute: 60ms}]}

queues:
  mails: {consumer: mailer.send}

workloads:
  orders: {target: shop.order, arrivals: {poisson: {rate: 50/s}}}
  newsletter: {target: shop.order, batch: {size: 12000, at: 3m}}
