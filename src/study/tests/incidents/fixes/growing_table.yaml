# Work that grows with a variable gets a rework.
run: {duration: 20s}
slo: {latency: {p50: 10ms}}
variables: {rows: {}}
services: {db: {endpoints: {add: [increase: rows, {compute: 1ms, per: rows}]}}}
workloads: {u: {target: db.add, arrivals: {poisson: {rate: 5/s}}}}

#> fixes mend:per
#= contains(search.reworks[?holds].keys(settings)[], 'services.db.endpoints.add.1.per')
#~ remove `per: rows`
