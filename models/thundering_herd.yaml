# The caches of a news site are restarted, and all readers ask for the same hundred pages. Four instances serve 2,000
# requests a second from their caches. A page takes half a second to render, and the renderer does 100 a second. At 40 s
# all instances are restarted, with empty caches.
#
# What it shows: until the first copy of a page is ready, each request for it has it rendered once more.
# These jobs pile up at the renderer, most of them for pages that the caches have by then, and requests for
# the other pages time out long after the restart. With `coalesce`, one request for each page and instance
# has it rendered, and the others wait for its response: the queue stays short, and the failures soon end.
# Go's `singleflight`, Varnish and nginx (`proxy_cache_lock`) do this. The numbers are made up.
#
# Try
#   stormglass run models/thundering_herd.yaml --set services.site.endpoints.page.0.cache.coalesce=true
#   stormglass run models/thundering_herd.yaml --set 'faults.0.crash={instance: site-1}'
name: thundering-herd
run: {duration: 90s, warmup: 30s, seed: 1}
slo: {availability: 99%, latency: {p99: 1s}}

network: {within_zone: {latency: 300us}}

policies:
  reader: [timeout: 2s]

services:
  site:
    instances: 4
    workers: 5000
    balancer: round_robin
    endpoints:
      page:
        - cache: {keys: {count: 100, zipf: 1}, coalesce: false, miss: [{call: renderer.render}]}
        - compute: 200us
  renderer:
    workers: 50
    stateful: false
    endpoint_kinds: {render: read}
    endpoints: {render: [{compute: {exponential: {mean: 500ms}}}]}

workloads:
  readers:
    target: site.page
    policy: reader
    arrivals: {poisson: {rate: [{at: 0s, rate: 20/s}, {at: 10s, rate: 2000/s, ramp: 15s}]}}

faults:
  - {at: 40s, for: 1s, crash: {service: site}}
