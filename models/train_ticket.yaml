# TrainTicket: 37 services, 92 edges, and the minute in which the holiday tickets go on sale.
#
# What it shows: a gridlock that outlasts its cause. One search asks for seats train by train, with more
# than twenty calls for one response, and the seat service calls the travel service back. Handlers are
# blocking: a worker waits while its calls run. At 5 m searches rise fourfold for a minute. Then all workers
# of the travel service wait for seats, and all workers of the seat service wait for travel, whose queue is
# full of more searches. Travel is unresponsive, during the rush and after it, and bookings, food and plans
# fail with it. Before the rush, every service had plenty of headroom.
#
# Facts
# - Services and edges: github.com/FudanSELab/train-ticket, Apache-2.0, commit 813dd01: every http://ts-*
#   address in each Java service. No code copied. What an edge is used for is read from the trace below where
#   it has the operation, and from the service's purpose elsewhere.
# - Times: one fault-free minute of spans (IntelligentDDS/Nezha, FSE'23, MIT; 4,889 spans, 71 pages). A
#   service's self time in a call is its server span with all spans below it in the same pod, each without the
#   time that its children cover, and without its HTTP client spans; a lognormal {p50, p99} goes through the
#   measured median and 99th percentile (with fewer than 30 samples the latter is close to the largest). Their
#   databases are inside those times. Where the trace has fewer than three samples, or none, the number is
#   marked `assumed`. The trace's station-food and train-food services are food-map here; its direct calls of
#   basic go through ticketinfo, as in the commit above.
# - Network: client span minus server span, half of it each way: 1.3 ms in the median, and one call in ten
#   takes tens of milliseconds longer.
# - Rates: seventy times the trace's, operation by operation, where it has them (22 and 14 searches, 8 logins,
#   8 food, 8 bookings, 3 payments, 8 at the gate, in 60 s), rounded. Plans, cancellations, rebookings,
#   parcels and administration are not in the trace: assumed, and rare.
# An instance has few workers, 16 (Tomcat's default is 200), which is enough for the load before the rush,
# but not for the rush. Timeouts and retries are ours. Zones, discovery and SLOs are ours: a Kubernetes
# cluster over three zones.
#
# Try
#   stormglass size models/train_ticket.yaml --calm --survive zone              # takes minutes
#   stormglass run models/train_ticket.yaml --set faults.0.surge.factor=2         # half the rush, the same end
#   stormglass run models/train_ticket.yaml --set services.ts-seat-service.queue.capacity=16 \
#                                           --set services.ts-travel-service.queue.capacity=16   # it recovers
#   stormglass run models/train_ticket.yaml --set services.ts-seat-service.threading=async \
#                                           --set services.ts-travel-service.threading=async     # it does not happen
#   stormglass run models/train_ticket.yaml --set services.ts-seat-service.workers=64            # the wrong fix
name: train-ticket
run: {duration: 8m, warmup: 30s, seed: 12}
slo:
  availability: 99%
  degraded: 2%
  latency: {p50: 600ms, p99: 2s}
  workloads:
    plan: {latency: {p50: 2s, p99: 4s}}           # slow even without faults

zones: {a: {nodes: 3}, b: {nodes: 3}, c: {nodes: 3}}

network:
  within_zone: &measured
    latency:
      mixture:
        - {weight: 95, value: {lognormal: {p50: 1.3ms, p99: 4ms}}}
        - {weight: 5, value: {lognormal: {p50: 20ms, p99: 200ms}}}
  between_zones: *measured

policies:
  browser:
    - timeout: 10s
  http:
    - timeout: 5s
  read:                           # a lookup is retried when it gets no response
    - retry: {attempts: 2, backoff: 50ms, jitter: full, retry_on: [unavailable, timeout], budget: {ratio: 20%}}
    - timeout: 2s
  optional:
    - fallback: {}
    - timeout: 2s

services:
  # Services that many others call.
  ts-config-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {lognormal: {p50: 2.13ms, p99: 4.07ms}}}]}}
  ts-contacts-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {lognormal: {p50: 12.5ms, p99: 14ms}}}]}}
  ts-price-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get: read, batch: read}
    endpoints:
      get: [{compute: {lognormal: {p50: 5.57ms, p99: 6.3ms}}}]
      batch: [{compute: {lognormal: {p50: 6.45ms, p99: 64.6ms}}}]
  ts-route-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get: read, batch: read}
    endpoints:
      get: [{compute: {lognormal: {p50: 11.4ms, p99: 13.9ms}}}]
      batch: [{compute: {lognormal: {p50: 16.8ms, p99: 24.4ms}}}]
  ts-station-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {id: read, ids: read}
    endpoints:
      id: [{compute: {lognormal: {p50: 2.56ms, p99: 3.86ms}}}]
      ids: [{compute: {lognormal: {p50: 3.65ms, p99: 7.04ms}}}]
  ts-train-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get: read, batch: read}
    endpoints:
      get: [{compute: {lognormal: {p50: 5.39ms, p99: 6.06ms}}}]
      batch: [{compute: {lognormal: {p50: 6.59ms, p99: 11.5ms}}}]
  ts-food-map-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {of_train: read, of_stations: read}
    endpoints:
      of_train: [{compute: {lognormal: {p50: 12.2ms, p99: 25ms}}}]
      of_stations: [{compute: {lognormal: {p50: 16.9ms, p99: 30.9ms}}}]
  ts-consign-price-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {get: read}, endpoints: {get: [{compute: {lognormal: {p50: 5ms, p99: 10ms}}}]}}       # assumed
  ts-verification-code-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {verify: read}, endpoints: {verify: [{compute: {lognormal: {p50: 3.95ms, p99: 32.8ms}}}]}}
  ts-notification-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {send: write}, endpoints: {send: [{compute: {lognormal: {p50: 10ms, p99: 50ms}}}]}}      # assumed
  ts-assurance-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {create: write}, endpoints: {create: [{compute: {lognormal: {p50: 6ms, p99: 12ms}}}]}}        # assumed
  ts-payment-service: {instances: 1, workers: 8, discovery: kubernetes, stateful: false, endpoint_kinds: {pay: write}, endpoints: {pay: [{compute: {lognormal: {p50: 58.7ms, p99: 90.2ms}}}]}}        # two samples

  # Users.
  ts-auth-service:                # a password hash
    instances: 1
    workers: 4
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {create: write}
    endpoints:
      login: [{compute: {lognormal: {p50: 162ms, p99: 202ms}}}, {call: ts-verification-code-service.verify, policy: read}]
      create: [{compute: {lognormal: {p50: 162ms, p99: 202ms}}}]
  ts-user-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get: read}
    endpoints:
      get: [{compute: {lognormal: {p50: 14.8ms, p99: 30ms}}}]                                     # one sample; tail assumed
      register: [{compute: {lognormal: {p50: 14.8ms, p99: 30ms}}}, {call: ts-auth-service.create, policy: http}]

  # Orders, for high-speed trains and for other trains.
  ts-order-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get: read, create: write, status: idempotent_write, history: read, tickets: read}
    endpoints:
      get: [{compute: {lognormal: {p50: 5.06ms, p99: 5.8ms}}}]
      create: [{compute: {lognormal: {p50: 11.4ms, p99: 20ms}}}]                                  # one sample; tail assumed
      status: [{compute: {lognormal: {p50: 8ms, p99: 8.89ms}}}]
      history: [{compute: {lognormal: {p50: 6.75ms, p99: 11.1ms}}}]
      tickets: [{compute: {lognormal: {p50: 2.66ms, p99: 8.47ms}}}]
      list: [{compute: {lognormal: {p50: 6.75ms, p99: 11.1ms}}}, {call: ts-station-service.ids, policy: read}]
  ts-order-other-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {get: read, create: write, status: idempotent_write, history: read, tickets: read}
    endpoints:
      get: [{compute: {lognormal: {p50: 4.54ms, p99: 5.33ms}}}]
      create: [{compute: {lognormal: {p50: 11.4ms, p99: 20ms}}}]                                  # one sample; tail assumed
      status: [{compute: {lognormal: {p50: 7.58ms, p99: 8.37ms}}}]
      history: [{compute: {lognormal: {p50: 5.51ms, p99: 6.61ms}}}]
      tickets: [{compute: {lognormal: {p50: 3.21ms, p99: 5.25ms}}}]
      list: [{compute: {lognormal: {p50: 5.51ms, p99: 6.61ms}}}, {call: ts-station-service.ids, policy: read}]
  ts-security-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoints:
      check:
        - compute: {lognormal: {p50: 9.46ms, p99: 11.9ms}}
        - {call: ts-order-service.history, policy: read}
        - {call: ts-order-other-service.history, policy: read}

  # Journeys: routes, seats and trains.
  ts-basic-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      journey:
        - compute: {lognormal: {p50: 7.11ms, p99: 8.91ms}}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-train-service.get, policy: read}
        - {call: ts-route-service.get, policy: read}
        - {call: ts-price-service.get, policy: read}
      journeys:
        - compute: {lognormal: {p50: 6.8ms, p99: 14.5ms}}
        - {call: ts-station-service.ids, policy: read}
        - {call: ts-train-service.batch, policy: read}
        - {call: ts-route-service.batch, policy: read}
        - {call: ts-price-service.batch, policy: read}
  ts-ticketinfo-service:          # passes on to basic
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      journey: [{compute: {lognormal: {p50: 2ms, p99: 5ms}}}, {call: ts-basic-service.journey, policy: read}]      # assumed
      journeys: [{compute: {lognormal: {p50: 2ms, p99: 5ms}}}, {call: ts-basic-service.journeys, policy: read}]    # assumed
  ts-seat-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {reserve: write, reserve_other: write}
    endpoints:
      left:
        - compute: {lognormal: {p50: 5.38ms, p99: 68.2ms}}
        - choose:
            - weight: 88
              steps: [{call: ts-travel-service.train_type, policy: read}, {call: ts-order-service.tickets, policy: read}]
            - weight: 12
              steps: [{call: ts-travel2-service.train_type, policy: read}, {call: ts-order-other-service.tickets, policy: read}]
        - {call: ts-config-service.get, policy: read}
      left_other:                 # the same for other trains
        - compute: {lognormal: {p50: 5.38ms, p99: 68.2ms}}
        - {call: ts-travel2-service.train_type, policy: read}
        - {call: ts-order-other-service.tickets, policy: read}
        - {call: ts-config-service.get, policy: read}
      reserve:                                                                                    # one sample; tail as above
        - compute: {lognormal: {p50: 9.29ms, p99: 68.2ms}}
        - {call: ts-order-service.tickets, policy: read}
      reserve_other:
        - compute: {lognormal: {p50: 9.29ms, p99: 68.2ms}}
        - {call: ts-order-other-service.tickets, policy: read}
  ts-travel-service:              # high-speed trains
    instances: 2
    workers: 16
    discovery: kubernetes
    endpoint_kinds: {train_type: read}
    endpoints:
      train_type: [{compute: {lognormal: {p50: 2ms, p99: 4ms}}}]                                  # assumed
      route: [{compute: {lognormal: {p50: 5.02ms, p99: 7.12ms}}}, {call: ts-route-service.get, policy: read}]
      detail:
        - compute: {lognormal: {p50: 8.23ms, p99: 9.02ms}}
        - {call: ts-ticketinfo-service.journey, policy: read}
        - repeat: {times: 2, steps: [{call: ts-seat-service.left, policy: read}]}
      search:
        - compute: {lognormal: {p50: 10.6ms, p99: 90.4ms}}
        - {call: ts-route-service.batch, policy: read}
        - {call: ts-train-service.batch, policy: read}
        - {call: ts-order-service.tickets, policy: read}
        - {call: ts-ticketinfo-service.journeys, policy: read}
        - repeat: {times: 4, steps: [{call: ts-seat-service.left, policy: read}]}
  ts-travel2-service:             # other trains
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {train_type: read}
    endpoints:
      train_type: [{compute: {lognormal: {p50: 2ms, p99: 4ms}}}]                                  # assumed
      detail:
        - compute: {lognormal: {p50: 9.15ms, p99: 15ms}}                                          # one sample; tail assumed
        - {call: ts-ticketinfo-service.journey, policy: read}
        - repeat: {times: 2, steps: [{call: ts-seat-service.left_other, policy: read}]}
      search:
        - compute: {lognormal: {p50: 12.8ms, p99: 16.5ms}}
        - {call: ts-route-service.batch, policy: read}
        - {call: ts-train-service.batch, policy: read}
        - {call: ts-order-other-service.tickets, policy: read}
        - {call: ts-ticketinfo-service.journeys, policy: read}
        - {call: ts-seat-service.left_other, policy: read}
  ts-route-plan-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      cheapest:                                                                                   # assumed
        - compute: {lognormal: {p50: 10ms, p99: 30ms}}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-travel-service.search, policy: read}
        - {call: ts-travel2-service.search, policy: read}
        - repeat: {times: 5, steps: [{call: ts-route-service.get, policy: read}]}
  ts-travel-plan-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      cheapest:                                                                                   # assumed
        - compute: {lognormal: {p50: 10ms, p99: 30ms}}
        - {call: ts-route-plan-service.cheapest, policy: http}
        - repeat: {times: 5, steps: [{call: ts-ticketinfo-service.journey, policy: read}, {call: ts-seat-service.left, policy: read}]}
        - {call: ts-station-service.ids, policy: read}
      transfer:                                                                                   # assumed
        - compute: {lognormal: {p50: 10ms, p99: 30ms}}
        - {call: ts-travel-service.search, policy: read}
        - {call: ts-travel2-service.search, policy: read}

  # Bookings and their extras.
  ts-food-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {order: write}
    endpoints:
      offers:
        - compute: {lognormal: {p50: 9.9ms, p99: 19ms}}
        - {call: ts-food-map-service.of_train, policy: read}
        - {call: ts-travel-service.route, policy: read}
        - {call: ts-station-service.ids, policy: read}
        - {call: ts-food-map-service.of_stations, policy: read}
      order: [{compute: {lognormal: {p50: 9.9ms, p99: 19ms}}}]                                    # assumed
  ts-consign-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {create: write}
    endpoints:
      create: [{compute: {lognormal: {p50: 8ms, p99: 16ms}}}, {call: ts-consign-price-service.get, policy: read}]  # assumed
  ts-preserve-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      book:
        - compute: {lognormal: {p50: 13.5ms, p99: 59.9ms}}
        - {call: ts-security-service.check, policy: read}
        - {call: ts-contacts-service.get, policy: read}
        - {call: ts-travel-service.detail, policy: read}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-ticketinfo-service.journey, policy: read}
        - {call: ts-seat-service.reserve, policy: http}
        - {call: ts-order-service.create, policy: http}
        - choose: &extras          # insurance, a meal, a parcel: assumed
            - {weight: 40, steps: []}
            - {weight: 30, steps: [{call: ts-assurance-service.create, policy: http}]}
            - {weight: 20, steps: [{call: ts-food-service.order, policy: http}]}
            - {weight: 10, steps: [{call: ts-consign-service.create, policy: http}]}
        - {call: ts-user-service.get, policy: read}
        - {call: ts-notification-service.send, policy: optional}
  ts-preserve-other-service:
    instances: 1
    workers: 16
    discovery: kubernetes
    stateful: false
    endpoints:
      book:
        - compute: {lognormal: {p50: 17.5ms, p99: 59.9ms}}                                        # one sample; tail as above
        - {call: ts-security-service.check, policy: read}
        - {call: ts-contacts-service.get, policy: read}
        - {call: ts-travel2-service.detail, policy: read}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-station-service.id, policy: read}
        - {call: ts-ticketinfo-service.journey, policy: read}
        - {call: ts-seat-service.reserve_other, policy: http}
        - {call: ts-order-other-service.create, policy: http}
        - choose: *extras
        - {call: ts-user-service.get, policy: read}
        - {call: ts-notification-service.send, policy: optional}
  ts-inside-payment-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoint_kinds: {refund: write}
    endpoints:
      pay:
        - compute: {lognormal: {p50: 30ms, p99: 98.5ms}}
        - choose:
            - weight: 1
              steps: [{call: ts-order-service.get, policy: read}, {call: ts-payment-service.pay, policy: http}, {call: ts-order-service.status, policy: http}]
            - weight: 2
              steps: [{call: ts-order-other-service.get, policy: read}, {call: ts-payment-service.pay, policy: http}, {call: ts-order-other-service.status, policy: http}]
      refund: [{compute: {lognormal: {p50: 30ms, p99: 98.5ms}}}]                                  # assumed as pay
  ts-cancel-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoints:
      cancel:                                                                                     # assumed
        - compute: {lognormal: {p50: 10ms, p99: 30ms}}
        - choose:
            - weight: 85
              steps: [{call: ts-order-service.get, policy: read}, {call: ts-order-service.status, policy: http}]
            - weight: 15
              steps: [{call: ts-order-other-service.get, policy: read}, {call: ts-order-other-service.status, policy: http}]
        - {call: ts-inside-payment-service.refund, policy: http}
        - {call: ts-user-service.get, policy: read}
        - {call: ts-notification-service.send, policy: optional}
  ts-rebook-service:
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoints:
      rebook:                                                                                     # assumed
        - compute: {lognormal: {p50: 15ms, p99: 60ms}}
        - choose:
            - weight: 85
              steps: [{call: ts-order-service.get, policy: read}, {call: ts-travel-service.detail, policy: read}, {call: ts-seat-service.reserve, policy: http}, {call: ts-order-service.status, policy: http}]
            - weight: 15
              steps: [{call: ts-order-other-service.get, policy: read}, {call: ts-travel2-service.detail, policy: read}, {call: ts-seat-service.reserve_other, policy: http}, {call: ts-order-other-service.status, policy: http}]
        - {call: ts-station-service.id, policy: read}
        - {call: ts-inside-payment-service.pay, policy: http}
  ts-execute-service:             # at the gate
    instances: 1
    workers: 8
    discovery: kubernetes
    stateful: false
    endpoints:
      collect:
        - compute: {lognormal: {p50: 6.46ms, p99: 6.59ms}}
        - {call: ts-order-service.get, policy: read}
        - choose:
            - {weight: 1, steps: [{call: ts-order-service.status, policy: http}]}
            - {weight: 1, steps: [{call: ts-order-other-service.get, policy: read}, {call: ts-order-other-service.status, policy: http}]}
      enter:
        - compute: {lognormal: {p50: 5.41ms, p99: 6.72ms}}
        - {call: ts-order-service.get, policy: read}
        - choose:
            - {weight: 1, steps: []}
            - {weight: 3, steps: [{call: ts-order-other-service.get, policy: read}]}

  # Administration: assumed, 5 ms of its own.
  ts-admin-basic-info-service:
    instances: 1
    workers: 4
    discovery: kubernetes
    stateful: false
    endpoints:
      overview:
        - compute: {lognormal: {p50: 5ms, p99: 15ms}}
        - {call: ts-contacts-service.get, policy: read}
        - {call: ts-station-service.ids, policy: read}
        - {call: ts-train-service.batch, policy: read}
        - {call: ts-config-service.get, policy: read}
        - {call: ts-price-service.batch, policy: read}
  ts-admin-order-service:
    instances: 1
    workers: 4
    discovery: kubernetes
    stateful: false
    endpoints:
      overview:
        - compute: {lognormal: {p50: 5ms, p99: 15ms}}
        - {call: ts-order-service.list, policy: read}
        - {call: ts-order-other-service.list, policy: read}
  ts-admin-route-service: {instances: 1, workers: 4, discovery: kubernetes, stateful: false, endpoints: {overview: [{compute: {lognormal: {p50: 5ms, p99: 15ms}}}, {call: ts-route-service.batch, policy: read}]}}
  ts-admin-travel-service:
    instances: 1
    workers: 4
    discovery: kubernetes
    stateful: false
    endpoints:
      overview:
        - compute: {lognormal: {p50: 5ms, p99: 15ms}}
        - {call: ts-travel-service.detail, policy: read}
        - {call: ts-travel2-service.detail, policy: read}
  ts-admin-user-service: {instances: 1, workers: 4, discovery: kubernetes, stateful: false, endpoints: {overview: [{compute: {lognormal: {p50: 5ms, p99: 15ms}}}, {call: ts-user-service.get, policy: read}]}}

workloads:
  search: {target: ts-travel-service.search, policy: browser, arrivals: {poisson: {rate: 26/s}}}
  search_other: {target: ts-travel2-service.search, policy: browser, arrivals: {poisson: {rate: 16/s}}}
  login: {target: ts-auth-service.login, policy: browser, arrivals: {poisson: {rate: 9/s}}}
  food: {target: ts-food-service.offers, policy: browser, arrivals: {poisson: {rate: 9/s}}}
  book: {target: ts-preserve-service.book, policy: browser, arrivals: {poisson: {rate: 8/s}}}
  book_other: {target: ts-preserve-other-service.book, policy: browser, arrivals: {poisson: {rate: 1/s}}}
  pay: {target: ts-inside-payment-service.pay, policy: browser, arrivals: {poisson: {rate: 3.5/s}}}
  collect: {target: ts-execute-service.collect, policy: browser, arrivals: {poisson: {rate: 4.5/s}}}
  enter: {target: ts-execute-service.enter, policy: browser, arrivals: {poisson: {rate: 4.5/s}}}
  plan: {target: ts-travel-plan-service.cheapest, policy: browser, arrivals: {poisson: {rate: 0.5/s}}}
  plan_transfer: {target: ts-travel-plan-service.transfer, policy: browser, arrivals: {poisson: {rate: 0.5/s}}}
  cancel: {target: ts-cancel-service.cancel, policy: browser, arrivals: {poisson: {rate: 0.5/s}}}
  rebook: {target: ts-rebook-service.rebook, policy: browser, arrivals: {poisson: {rate: 0.2/s}}}
  register: {target: ts-user-service.register, policy: browser, arrivals: {poisson: {rate: 0.5/s}}}
  admin_basic: {target: ts-admin-basic-info-service.overview, policy: browser, arrivals: {poisson: {rate: 0.1/s}}}
  admin_order: {target: ts-admin-order-service.overview, policy: browser, arrivals: {poisson: {rate: 0.1/s}}}
  admin_route: {target: ts-admin-route-service.overview, policy: browser, arrivals: {poisson: {rate: 0.1/s}}}
  admin_travel: {target: ts-admin-travel-service.overview, policy: browser, arrivals: {poisson: {rate: 0.1/s}}}
  admin_user: {target: ts-admin-user-service.overview, policy: browser, arrivals: {poisson: {rate: 0.1/s}}}

faults:
  - {at: 5m, for: 1m, surge: {workload: search, factor: 4}}
