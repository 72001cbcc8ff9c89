# Google Online Boutique under real arrivals: a football match that goes to penalties.
#
# What it shows: eleven services under the load of one hour of the 1998 World Cup web site, minute by minute
# (data/README.md says which hour and why). The shop has enough headroom for the peak, and every page meets
# its SLOs.
#
# Facts
# - Services, edges and pages: github.com/GoogleCloudPlatform/microservices-demo, Apache-2.0, commit 34ffea9,
#   read from its source, no code copied. `loadgenerator` is the six workloads below, one per task of its
#   locustfile and with its weights 1:2:10:2:3:1 (of 19).
# - A page with recommendations fetches five products for them, the home page converts nine prices: both seen
#   in the trace below. setCurrency and addToCart respond with a redirect, which the browser follows: a call of
#   the frontend's own page.
# - From its source: advertisements have a timeout of 100 ms, and a page works without them; it also works
#   without recommendations, and an order without its e-mail. Other calls have no deadline there; here they
#   have 3 s, and one more attempt when no instance responds.
# - Times: one fault-free minute of spans (IntelligentDDS/Nezha, FSE'23, MIT; 502 pages, 22,969 spans). A
#   service's self time in a call is its server span with all spans below it in the same pod, each without the
#   time that its children cover, and without its client spans; a lognormal {p50, p99} goes through the
#   measured median and 99th percentile (with fewer than 30 samples the latter is close to the largest).
#   `redis-cart` has no spans: it gets 0.3 ms of the cart's time. The databases of ads and catalogue are
#   inside those services' times.
# - Network: client span minus server span, half of it each way, 1.2 ms in the median. For calls by
#   checkoutservice the difference is 6.5 ms, most of it charged to the request; for those of the frontend to
#   currencyservice it is 97 ms in every third case: a Node process with a fifth of a CPU. The spans do not
#   say where between the two processes the time went, so the model adds it to the link. It is what makes the
#   home page slow.
# - Mix of items in the cart: as the carts in the trace (0 to 5).
# - For comparison, medians of whole pages in the trace, at a quarter of this load: home 451 ms, product 117
#   ms, checkout 322 ms. Delays are independent here; in the trace they come in bursts.
# The measured times include any wait for a CPU, so the model has enough workers to add little queueing
# delay of its own, even at the peak of the load. Zones, discovery and SLOs are ours: a Kubernetes cluster
# over three zones.
#
# Try
#   stormglass size models/online_boutique.yaml --load 5x
#   stormglass run models/online_boutique.yaml --set services.currencyservice.workers=1
#   stormglass run models/online_boutique.yaml --set services.productcatalogservice.workers=1
#   stormglass run models/online_boutique.yaml --set policies.advertisement.timeout=30ms
name: online-boutique
run: {duration: 1h, warmup: 1m, seed: 98}
slo: {availability: 99.5%, degraded: 2%, latency: {p50: 750ms, p99: 3s}}

zones: {a: {nodes: 2}, b: {nodes: 2}, c: {nodes: 2}}

network:
  within_zone: &measured {latency: {lognormal: {p50: 1.2ms, p99: 4.5ms}}}
  between_zones: *measured
  links:
    - {from: checkoutservice, to: a, latency: &of_checkout {lognormal: {p50: 5.2ms, p99: 60ms}}}
    - {from: checkoutservice, to: b, latency: *of_checkout}
    - {from: checkoutservice, to: c, latency: *of_checkout}
    - from: frontend
      to: currencyservice
      latency:
        mixture:
          - {weight: 65, value: {lognormal: {p50: 4ms, p99: 32ms}}}
          - {weight: 35, value: {lognormal: {p50: 97ms, p99: 425ms}}}

policies:
  browser:
    - timeout: 10s
  rpc:
    - retry: {attempts: 2, backoff: 20ms, jitter: full, retry_on: [unavailable], budget: {ratio: 20%}}
    - timeout: 3s
  advertisement:
    - fallback: {}
    - timeout: 100ms
  optional:
    - fallback: {}
    - timeout: 3s

services:
  frontend:
    instances: 2
    workers: 4
    threading: async
    discovery: kubernetes
    endpoints:
      home:
        - compute: {lognormal: {p50: 790us, p99: 1.4ms}}
        - {call: currencyservice.get_supported, policy: rpc}
        - {call: productcatalogservice.list_products, policy: rpc}
        - {call: cartservice.get_cart, policy: rpc}
        - repeat: {times: 9, steps: [{call: currencyservice.convert, policy: rpc}]}
        - {call: adservice.get_ads, policy: advertisement}
      set_currency:
        - compute: {lognormal: {p50: 790us, p99: 1.4ms}}
        - call: frontend.home
      product:
        - compute: {lognormal: {p50: 790us, p99: 1.4ms}}
        - {call: productcatalogservice.get_product, policy: rpc}
        - {call: currencyservice.get_supported, policy: rpc}
        - {call: cartservice.get_cart, policy: rpc}
        - {call: currencyservice.convert, policy: rpc}
        - {call: recommendationservice.list_recommendations, policy: optional}
        - repeat: {times: 5, steps: [{call: productcatalogservice.get_product, policy: rpc}]}
        - {call: adservice.get_ads, policy: advertisement}
      add_to_cart:
        - compute: {lognormal: {p50: 790us, p99: 1.4ms}}
        - {call: productcatalogservice.get_product, policy: rpc}
        - {call: cartservice.add_item, policy: rpc}
        - call: frontend.cart
      cart:
        - compute: {lognormal: {p50: 790us, p99: 1.4ms}}
        - {call: currencyservice.get_supported, policy: rpc}
        - {call: cartservice.get_cart, policy: rpc}
        - {call: recommendationservice.list_recommendations, policy: optional}
        - repeat: {times: 5, steps: [{call: productcatalogservice.get_product, policy: rpc}]}
        - {call: shippingservice.get_quote, policy: rpc}
        - {call: currencyservice.convert, policy: rpc}
        - choose:                 # how many items the cart holds
            - {weight: 18, steps: []}
            - weight: 33
              steps:
                - repeat: {times: 1, steps: &item [{call: productcatalogservice.get_product, policy: rpc}, {call: currencyservice.convert, policy: rpc}]}
            - {weight: 20, steps: [{repeat: {times: 2, steps: *item}}]}
            - {weight: 11, steps: [{repeat: {times: 3, steps: *item}}]}
            - {weight: 11, steps: [{repeat: {times: 4, steps: *item}}]}
            - {weight: 8, steps: [{repeat: {times: 5, steps: *item}}]}
      checkout:
        - compute: {lognormal: {p50: 790us, p99: 1.4ms}}
        - {call: checkoutservice.place_order, policy: rpc}
        - {call: recommendationservice.list_recommendations, policy: optional}
        - repeat: {times: 5, steps: [{call: productcatalogservice.get_product, policy: rpc}]}
        - {call: currencyservice.get_supported, policy: rpc}
  checkoutservice:
    instances: 2
    workers: 8
    discovery: kubernetes
    endpoints:
      place_order:
        - compute: {lognormal: {p50: 2.9ms, p99: 83ms}}
        - {call: cartservice.get_cart, policy: rpc}
        - choose:
            - {weight: 33, steps: [{repeat: {times: 1, steps: *item}}]}
            - {weight: 20, steps: [{repeat: {times: 2, steps: *item}}]}
            - {weight: 11, steps: [{repeat: {times: 3, steps: *item}}]}
            - {weight: 11, steps: [{repeat: {times: 4, steps: *item}}]}
            - {weight: 8, steps: [{repeat: {times: 5, steps: *item}}]}
        - {call: shippingservice.get_quote, policy: rpc}
        - {call: currencyservice.convert, policy: rpc}
        - {call: paymentservice.charge, policy: rpc}
        - {call: shippingservice.ship_order, policy: rpc}
        - {call: cartservice.empty_cart, policy: rpc}
        - {call: emailservice.send_confirmation, policy: optional}
  productcatalogservice:
    instances: 2
    workers: 2
    balancer: round_robin
    discovery: kubernetes
    endpoint_kinds: {get_product: read, list_products: read}
    endpoints:
      get_product: [{compute: {lognormal: {p50: 2.29ms, p99: 38.4ms}}}]
      list_products: [{compute: {lognormal: {p50: 2.89ms, p99: 28.3ms}}}]
  currencyservice:
    instances: 2
    workers: 2
    balancer: round_robin
    discovery: kubernetes
    endpoint_kinds: {convert: read, get_supported: read}
    endpoints:
      convert: [{compute: {lognormal: {p50: 1.7ms, p99: 88.6ms}}}]
      get_supported: [{compute: {lognormal: {p50: 900us, p99: 69.1ms}}}]
  cartservice:
    instances: 1
    workers: 4
    threading: async
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {add_item: write}
    endpoints:
      get_cart: [{compute: {lognormal: {p50: 1.0ms, p99: 2.4ms}}}, {call: redis-cart.get, policy: rpc}]
      add_item: [{compute: {lognormal: {p50: 1.8ms, p99: 4.4ms}}}, {call: redis-cart.set, policy: rpc}]
      empty_cart: [{compute: {lognormal: {p50: 960us, p99: 1.8ms}}}, {call: redis-cart.set, policy: rpc}]
  redis-cart:
    instances: 1
    workers: 1
    discovery: kubernetes
    stateful: true
    endpoint_kinds: {get: read, set: idempotent_write}
    endpoints:
      get: [{compute: 300us}]
      set: [{compute: 300us}]
  recommendationservice:
    instances: 1
    workers: 10                   # its thread pool
    discovery: kubernetes
    stateful: false
    endpoints:
      list_recommendations:
        - compute: {lognormal: {p50: 590us, p99: 1.07ms}}
        - {call: productcatalogservice.list_products, policy: rpc}
  shippingservice:
    instances: 1
    workers: 2
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get_quote: read, ship_order: write}
    endpoints:
      get_quote: [{compute: {lognormal: {p50: 420us, p99: 1.9ms}}}]
      ship_order: [{compute: {lognormal: {p50: 150us, p99: 270us}}}]
  paymentservice: {instances: 1, workers: 1, discovery: kubernetes, stateful: false, endpoint_kinds: {charge: write}, endpoints: {charge: [{compute: {lognormal: {p50: 260us, p99: 410us}}}]}}
  emailservice: {instances: 1, workers: 4, discovery: kubernetes, stateful: false, endpoint_kinds: {send_confirmation: write}, endpoints: {send_confirmation: [{compute: {lognormal: {p50: 510us, p99: 1.18ms}}}]}}
  adservice:
    instances: 1
    workers: 2
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get_ads: read}
    endpoints:
      get_ads: [{compute: {lognormal: {p50: 13.1ms, p99: 58.4ms}}}]

# One in a hundred of the World Cup's requests, split by the load generator's weights over 19.
workloads:
  index:
    target: frontend.home
    policy: browser
    arrivals: {trace: {file: data/worldcup98_hour.csv, column: count, unit: per_minute, scale: 0.00052632}}
  set_currency:
    target: frontend.set_currency
    policy: browser
    arrivals: {trace: {file: data/worldcup98_hour.csv, column: count, unit: per_minute, scale: 0.00105263}}
  browse_product:
    target: frontend.product
    policy: browser
    arrivals: {trace: {file: data/worldcup98_hour.csv, column: count, unit: per_minute, scale: 0.00526316}}
  add_to_cart:
    target: frontend.add_to_cart
    policy: browser
    arrivals: {trace: {file: data/worldcup98_hour.csv, column: count, unit: per_minute, scale: 0.00105263}}
  view_cart:
    target: frontend.cart
    policy: browser
    arrivals: {trace: {file: data/worldcup98_hour.csv, column: count, unit: per_minute, scale: 0.00157895}}
  checkout:
    target: frontend.checkout
    policy: browser
    arrivals: {trace: {file: data/worldcup98_hour.csv, column: count, unit: per_minute, scale: 0.00052632}}
