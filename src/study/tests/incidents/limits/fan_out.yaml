run: {duration: 5m}
slo: {latency: {p95: 200ms}}
services:
  atlas: {workers: 40, endpoints: {draw: [{parallel: {times: 24, steps: [{call: tiles.get}]}}]}}
  tiles: {instances: 6, workers: 60, endpoints: {get: [{compute: {mixture: [{weight: 199, value: 12ms}, {weight: 1, value: 600ms}]}}]}}
workloads:
  viewers: {target: atlas.draw, arrivals: {poisson: {rate: 5/s}}}

# Fewer branches would drop a part of the response.
#> advice
#= contains(fixes[].ids[], 'hedge') && !contains(join(' ', fixes[].ids[]), 'parallel')
