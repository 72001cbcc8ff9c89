run: {duration: 4m, warmup: 5s}
slo: {queues: {labels: {delay: {p99: 10s}}}}
services:
  depot: {workers: 10, endpoints: {pack: [{publish: labels}]}}
  printer: {workers: 3, endpoints: {print: [{compute: 300ms}]}}
queues:
  labels: {preset: rabbitmq, prefetch: 3, consumer: printer.print, poison: 0.5%}
workloads:
  packers: {target: depot.pack, arrivals: {poisson: {rate: 6/s}}}
