run: {duration: 3m, warmup: 10s}
slo: {latency: {p99: 100ms}}
services:
  stock:
    workers: 100
    pools: {db: {size: 4}}
    periodic: {recount: 30s}
    endpoints:
      look: [{hold: db, steps: [{call: db.row}]}]
      recount: [{parallel: {times: 4, steps: [{hold: db, steps: [{call: db.scan}]}]}}]
  db: {stateful: true, workers: 20, endpoints: {row: [{compute: 3ms}], scan: [{compute: 2s}]}}
workloads:
  pickers: {target: stock.look, arrivals: {poisson: {rate: 20/s}}}
