# One query in 6,000 holds a worker for 4 min, so on average 0.4 are held. All of 3 are held 0.8 % of the time, of 4 0.08 %.
name: bi-monsters
run: {duration: 3m, warmup: 10s, seed: 45}
slo: {availability: 99.93%, latency: {p99: 1s}}
policies: {browser: [{timeout: 10s}]}
services:
  board: {workers: 8, threading: async, endpoints: {chart: [{call: engine.query}]}}
  engine: {workers: 12, endpoints: {query: [{compute: {mixture: [{weight: 5999, value: {exponential: {mean: 40ms}}}, {weight: 1, value: 4m}]}}]}}
workloads: {analysts: {target: board.chart, policy: browser, arrivals: {poisson: {rate: 10/s}}}}
