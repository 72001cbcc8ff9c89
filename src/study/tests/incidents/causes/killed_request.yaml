# A killed request names its kill.
run: {duration: 10s}
services: {db: {endpoints: {scan: [{try: [compute: 1h], kill_at: 5s}]}}}
workloads: {u: {target: db.scan, batch: {size: 1, at: 1s}}}

#> explain
#~ `kill_at` stops steps of db
