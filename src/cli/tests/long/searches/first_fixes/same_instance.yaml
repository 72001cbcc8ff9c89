run: {duration: 1m}
slo: {availability: 99.9%}
policies:
  again: [{retry: {attempts: 4}}, {timeout: 1s}]
services:
  lobby: {workers: 20, endpoints: {join: [{call: rooms.enter, policy: again}]}}
  rooms: {instances: 3, workers: 4, balancer: maglev, endpoints: {enter: [{compute: 5ms}]}}
workloads:
  players: {target: lobby.join, keys: {count: 300}, arrivals: {poisson: {rate: 30/s}}}
faults:
  - {at: 20s, for: 20s, crash: {instance: rooms-1}}
