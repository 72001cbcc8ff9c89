# Sessions of 15 minutes hold 120 slots on average, which quick requests need, too.
run: {duration: 40m, warmup: 20m}
slo: {workloads: {quick: {availability: 99.9%}}}
policies:
  slots: [{bulkhead: {max_concurrent: 100, queue: 100000}}]
  hurry: [{timeout: 10s}]
services:
  front: {threading: async, endpoints: {long: [{call: back.long, policy: slots}], short: [{call: back.short, policy: slots}]}}
  back: {threading: async, endpoints: {long: [{wait: 15m}], short: [{compute: 2ms}]}}
workloads:
  sessions: {target: front.long, arrivals: {poisson: {rate: 8/min}}}
  quick: {target: front.short, policy: hurry, arrivals: {poisson: {rate: 1/s}}}
