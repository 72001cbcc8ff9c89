# Overload control when a task needs several calls (H. Zhou et al., "Overload control for scaling WeChat microservices", 2018).
#
# 250 tasks a second each call `store` one to four times, and fail if one call does. It serves 200 calls a second, so at best
# 80 %, 40 %, 27 % and 20 % of the tasks succeed.
#
# Tail drop and CoDel reject calls whatever their task, and waste the work of its earlier calls: with four, hardly any
# task succeeds. DAGOR rejects whole users, and does far better. The plugin rejects only a first call, and does best.
#
# The plugin is in Python:
#   stormglass sweep experiments/overload.yaml --plugin 'sunk_work=python3 plugins/sunk_work.py'
name: overload
model: ../models/mm1.yaml
set:
  run: {duration: 180s, warmup: 120s}
  policies: {user: [timeout: 500ms]}
  services:
    app: {workers: 1000, endpoints: {task: [{repeat: {times: 1, steps: [wait: {exponential: {mean: 10ms}}, call: store.get]}}]}}
    store: &store {workers: 4, queue: {capacity: 16}, endpoints: {get: [compute: {lognormal: {mean: 20ms, cv: 0.3}}]}}
  workloads:
    users: {target: app.task, policy: user, keys: {count: 10000}, arrivals: {poisson: {rate: 250/s}}}
vary:
  services.store:
    tail drop: *store
    CoDel: {<<: *store, queue: {capacity: 16, discipline: {codel: {}}}}
    DAGOR: {<<: *store, admission: {priority_shedding: {}}}
    sunk work: {<<: *store, admission: {custom: {implementation: sunk_work, with: {max_wait: 20ms}}}}
  services.app.endpoints.task.0.repeat.times: [1, 2, 3, 4]
conditions: [services.app.endpoints.task.0.repeat.times]
replications: 4
metrics: [users.availability]
figure:
  x: services.app.endpoints.task.0.repeat.times
  lines: services.store
  y_range: [0%, 100%]
  labels:
    services.app.endpoints.task.0.repeat.times: Calls per task
    services.store: Overload control
    users.availability: Tasks that succeed
