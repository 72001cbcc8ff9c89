use crate::unit::testing;
use model::Model;
use search::capacity::question::CapacityQuestion;
use search::capacity::*;
use search::losses;
use stormglass_study::{Progress, StudyError};

fn capacity(
    model: &Model,
    plan: &CapacityPlan,
    progress: &Progress,
) -> Result<Capacity, StudyError> {
    CapacityQuestion::new(model, plan, true, progress)?.search()
}

/// M/M/1 with service rate 100/s.
fn mm1(slo: &str, more: &str) -> Model {
    testing::model(&format!(
        "name: mm1\nrun: {{duration: 250s, warmup: 20s, seed: 5}}\nslo: {slo}\n\
         services: {{server: {{endpoints: {{serve: [{{compute: {{exponential: {{mean: 10ms}}}}}}]}}}}}}\n\
         workloads: {{users: {{target: server.serve, arrivals: {{poisson: {{rate: 30/s}}}}}}}}\n{more}"
    ))
}

fn plan() -> CapacityPlan {
    CapacityPlan {
        workload: None,
        without: Vec::new(),
        seed: None,
        replications: 8,
        most: 32,
        within: 0.02,
        points: 10,
    }
}

fn rough_plan() -> CapacityPlan {
    CapacityPlan {
        most: 4,
        within: 0.2,
        ..quick_plan()
    }
}

/// Two replications of each load, and no curve.
fn quick_plan() -> CapacityPlan {
    CapacityPlan {
        points: 0,
        replications: 2,
        most: 2,
        ..plan()
    }
}

/// Kleinrock, Queueing Systems vol. 1, 3.2: the time in an M/M/1 queue is exponential with rate
/// mu - lambda. Its p99, ln(100)/(mu - lambda), is 150 ms at lambda = 100 - 4.60517/0.15 = 69.299/s;
/// and lambda times (mu - lambda), the power, is highest at mu/2.
#[test]
fn the_capacity_of_mm1_and_its_knee() {
    let model = mm1("{latency: {p99: 150ms}}", "");
    let found = capacity(&model, &plan(), &Progress::new()).unwrap();
    let case = &found.cases[0];
    let (low, high) = (case.low.unwrap(), case.high.unwrap());
    assert_eq!(case.outcome, Outcome::Found);
    assert!(low <= 69.299 && 69.299 <= high, "{low} {high}");
    assert!(high - low < 0.12 * low, "{low} {high}");
    assert_eq!(case.capacity, case.low);
    let estimate = case.estimate.unwrap();
    assert!((estimate / 69.299 - 1.0).abs() < 0.03, "{case:?}");
    assert_eq!(case.limits[0].objective, "latency.p99");
    let bottleneck = case.bottleneck.clone().unwrap();
    assert_eq!(bottleneck.service, "server");
    assert_eq!(bottleneck.resource, Resource::Workers);
    assert!((bottleneck.busy - 0.7).abs() < 0.05, "{bottleneck:?}");
    assert_eq!(case.headroom.unwrap().value, low / 30.0);
    let knee = case.knee.unwrap();
    assert!(knee.low <= 50.0 && 50.0 <= knee.high, "{knee:?}");
    // Every load with its closed form: the mean time is 1/(mu - lambda).
    for one in case.loads.iter().filter(|one| one.load < 80.0) {
        let mean = one.latency_ms.mean;
        let expected = 1000.0 / (100.0 - one.load);
        let slack = 2.0 * (mean.high.unwrap() - mean.low.unwrap());
        assert!((mean.mean.unwrap() - expected).abs() < slack, "{one:?}");
    }
}

#[test]
fn the_same_bytes_with_any_number_of_threads() {
    let model = mm1("{latency: {p50: 20ms}}", "");
    let plan = CapacityPlan {
        points: 3,
        most: 8,
        within: 0.2,
        ..plan()
    };
    let search = || capacity(&model, &plan, &Progress::new()).unwrap();
    let [one, three] = [1, 3].map(|threads| testing::on_threads(threads, search));
    assert_eq!(
        stormglass_study::to_json(&one),
        stormglass_study::to_json(&three)
    );
    testing::matches_its_schema(&one);
}

/// Two servers with a capacity of 100/s each, and constant times: at 200/s both are full, and without one of them
/// the other is full at 100/s. Callers know which one is left.
#[test]
fn half_of_it_is_left_without_one_of_two() {
    let model = testing::model(
        "run: {duration: 40s, warmup: 5s}\n\
         slo: {availability: 99%}\n\
         zones: {a: {nodes: 2}}\n\
         policies: {impatient: [{retry: {attempts: 3, backoff: 1ms}}, {timeout: 100ms}]}\n\
         services:\n  s:\n    instances: 2\n    balancer: round_robin\n    queue: {capacity: 20}\n    \
         discovery: {health_check: {interval: 1s, timeout: 100ms, unhealthy: 1, healthy: 1}}\n    \
         endpoints: {e: [{compute: 10ms}]}\n\
         workloads: {users: {target: s.e, policy: impatient, arrivals: {deterministic: {rate: 50/s}}}}\n",
    );
    let plan = CapacityPlan {
        without: vec!["node:a-1".parse().unwrap()],
        ..quick_plan()
    };
    let found = capacity(&model, &plan, &Progress::new()).unwrap();
    let [intact, without] = &found.cases[..] else {
        panic!("{found:?}");
    };
    assert_eq!(without.without, "node:a-1");
    for (case, capacity) in [(intact, 200.0), (without, 100.0)] {
        let (low, high) = (case.low.unwrap(), case.high.unwrap());
        // 1 % may fail: 200/0.99 is 202.
        assert!(low <= 1.02 * capacity && high >= capacity, "{low} {high}");
    }
    let left = without.left.unwrap();
    assert!((left.value - 0.5).abs() < 0.02, "{left:?}");
    assert!(found.precise);
}

#[test]
fn objectives_met_always_or_never_give_no_capacity() {
    let always = testing::model(
        "run: {duration: 200s}\nslo: {latency: {p99: 50ms}}\n\
         services: {s: {endpoints: {e: []}}}\n\
         workloads: {users: {target: s.e, arrivals: {deterministic: {rate: 5/s}}}}\n",
    );
    let plan = CapacityPlan {
        points: 2,
        ..quick_plan()
    };
    let found = capacity(&always, &plan, &Progress::new()).unwrap();
    let case = &found.cases[0];
    assert_eq!((case.outcome, case.low), (Outcome::Above, Some(80.0)));
    assert!(!found.precise && case.capacity.is_none());
    let never = mm1("{latency: {p99: 1ms}}", "");
    let found = capacity(&never, &plan, &Progress::new()).unwrap();
    assert_eq!(found.cases[0].outcome, Outcome::Below);
}

/// One worker serves 100/s, and 1 % may be refused: 101/s. In each run all requests fail for 5 s, a few thousandths of
/// what a day allows; of 35 s they are a seventh.
#[test]
fn a_fault_happens_once_in_a_period() {
    let found = |slo: &str| {
        let model = testing::model(&format!(
            "run: {{duration: 40s, warmup: 5s}}\nslo: {{availability: 99%{slo}}}\n\
             services: {{s: {{queue: {{capacity: 1}}, endpoints: {{e: [{{compute: 10ms}}]}}}}}}\n\
             workloads: {{users: {{target: s.e, arrivals: {{deterministic: {{rate: 50/s}}}}}}}}\n\
             faults: [{{at: 10s, for: 5s, errors: {{service: s, ratio: 100%}}}}]\n"
        ));
        capacity(&model, &quick_plan(), &Progress::new()).unwrap()
    };
    assert_eq!(found("").cases[0].outcome, Outcome::Below);
    let over_a_day = found(", period: 1d");
    let case = &over_a_day.cases[0];
    let (low, high) = (case.low.unwrap(), case.high.unwrap());
    assert!(low <= 101.3 && high >= 100.9, "{low} {high}");
    assert_eq!(over_a_day.warnings, [] as [String; 0]);
}

/// A database for 30/s, whose callers try twice, is behind by 20 s of its load after a pause of 10 s, and catches up by
/// 30/s less twice the load. At 14.3/s that takes until shortly after the middle of the rest of the run, and above 15/s
/// it never does: the failure goes on for the whole month.
#[test]
fn a_failure_that_outlives_its_fault_lasts_for_the_period() {
    let model = testing::model(
        "run: {duration: 400s}\nslo: {availability: 90%, period: 30d}\n\
         policies: {client: [{retry: {attempts: 2, backoff: 0s}}, {timeout: 1s}]}\n\
         services: {db: {endpoints: {get: [{compute: 33.333333ms}]}}}\n\
         workloads: {users: {target: db.get, policy: client, arrivals: {deterministic: {rate: 10/s}}}}\n\
         faults: [{at: 20s, for: 10s, pause: {service: db}}]\n",
    );
    let found = capacity(&model, &quick_plan(), &Progress::new()).unwrap();
    let capacity = found.cases[0].capacity.unwrap();
    assert!((13.8..15.0).contains(&capacity), "{capacity}");
}

/// No caller gives up, so all requests that are answered succeed, however late. Above 100/s the queue grows
/// without limit.
#[test]
fn a_queue_that_grows_without_end_limits_the_capacity() {
    let model = mm1("{availability: 99%}", "");
    let plan = CapacityPlan {
        replications: 2,
        points: 2,
        ..plan()
    };
    let found = capacity(&model, &plan, &Progress::new()).unwrap();
    let case = &found.cases[0];
    assert_eq!(case.outcome, Outcome::Found);
    let capacity = case.capacity.unwrap();
    assert!((95.0..110.0).contains(&capacity), "{capacity}");
}

#[test]
fn a_model_without_objectives_saturates_below_its_service_rate() {
    let found = capacity(&mm1("{}", ""), &plan(), &Progress::new()).unwrap();
    // The server does 100 requests a second; latency is twenty times as long at 95.
    let capacity = found.cases[0].capacity.unwrap();
    assert!((85.0..100.0).contains(&capacity), "{capacity}");
}

/// Three zones, and the only database is in the first: without that zone, all requests fail. Without another
/// zone, the database is up, and callers avoid the instances that are down.
#[test]
fn a_service_that_is_gone_is_the_reason() {
    let model = testing::model(
        "run: {duration: 30s, warmup: 5s}\n\
         slo: {availability: 99%}\n\
         zones: {a: {}, b: {}, c: {}}\n\
         policies: {p: [{retry: {attempts: 3, retry_on: [unavailable]}}, {timeout: 1s}], q: [{timeout: 500ms}]}\n\
         services:\n  \
         web: {instances: 3, workers: 100, discovery: {health_check: {}}, endpoints: {buy: [{call: db.put, policy: q}]}}\n  \
         db: {zone: a, workers: 10, discovery: {health_check: {}}, endpoints: {put: [{compute: 1ms}]}}\n\
         workloads: {users: {target: web.buy, policy: p, arrivals: {poisson: {rate: 50/s}}}}\n",
    );
    let plan = CapacityPlan {
        without: ["zone:a", "instance:db-1", "service:db"]
            .map(|loss| loss.parse().unwrap())
            .to_vec(),
        within: 0.5,
        ..quick_plan()
    };
    let found = capacity(&model, &plan, &Progress::new()).unwrap();
    // Ten workers of 1 ms each have a capacity of 10,000/s, which is beyond the highest load that is tried.
    assert_eq!(found.cases[0].outcome, Outcome::Above);
    for case in &found.cases[1..] {
        assert_eq!(case.outcome, Outcome::Below, "{}", case.without);
        assert_eq!(case.lost, ["db"], "{}", case.without);
    }
}

/// Four connections with answers after 10 ms allow 400/s; the database itself could serve 5,000/s.
#[test]
fn a_full_connection_pool_is_the_bottleneck() {
    for (step, call, pool) in [
        ("{call: db.get, policy: pool}", Some("web->db.get"), None),
        ("{hold: sql, steps: [{call: db.get}]}", None, Some("sql")),
    ] {
        let model = testing::model(&format!(
            "run: {{duration: 30s}}
slo: {{latency: {{p99: 200ms}}}}
policies: {{pool: [{{bulkhead: {{max_concurrent: 4, max_wait: 1s}}}}]}}
services:
  web: {{workers: 1000, pools: {{sql: {{size: 4, max_wait: 1s}}}}, endpoints: {{page: [{step}]}}}}
  db: {{workers: 50, endpoints: {{get: [{{compute: {{exponential: {{mean: 10ms}}}}}}]}}}}
workloads: {{users: {{target: web.page, arrivals: {{poisson: {{rate: 200/s}}}}}}}}"
        ));
        let found = capacity(&model, &rough_plan(), &Progress::new()).unwrap();
        let bottleneck = found.cases[0].bottleneck.as_ref().unwrap();
        assert_eq!(bottleneck.resource, Resource::Connections);
        assert_eq!(bottleneck.service, "web");
        assert_eq!(bottleneck.call.as_deref(), call);
        assert_eq!(bottleneck.pool.as_deref(), pool);
        assert!(bottleneck.busy > 0.9, "{bottleneck:?}");
    }
}

/// With constant times, requests are late only above the 100/s of the one instance that is left, which then never idles.
#[test]
fn instances_that_are_down_do_not_count_as_idle() {
    let model = testing::model(
        "run: {duration: 30s, warmup: 10s}
slo: {latency: {p99: 100ms}}
zones: {a: {nodes: 2}}
services:
  s:
    instances: 2
    discovery: {health_check: {interval: 1s, timeout: 200ms}}
    endpoints: {get: [{compute: 10ms}]}
workloads: {users: {target: s.get, arrivals: {deterministic: {rate: 50/s}}}}",
    );
    let plan = CapacityPlan {
        without: vec!["node:a-1".parse().unwrap()],
        ..rough_plan()
    };
    let found = capacity(&model, &plan, &Progress::new()).unwrap();
    let bottleneck = found.cases[1].bottleneck.as_ref().unwrap();
    assert!(bottleneck.busy > 0.99, "{bottleneck:?}");
}

#[test]
fn a_broker_that_is_gone_is_the_reason() {
    let model = testing::model(
        "run: {duration: 10s}\n\
         zones: {a: {}, b: {}}\n\
         services:\n  \
         web: {zone: b, endpoints: {x: [{publish: jobs}]}}\n  \
         worker: {zone: b, endpoints: {x: [{compute: 1ms}]}}\n  \
         mq: {zone: a, endpoints: {x: []}}\n\
         queues: {jobs: {broker: mq, consumer: worker.x}}\n\
         workloads: {users: {target: web.x, arrivals: {poisson: {rate: 50/s}}}}\n",
    );
    let gone = |loss: &str| losses::gone(&model, &loss.parse().unwrap()).unwrap();
    assert_eq!(gone("zone:a")[0], ["mq"]);
}

/// Callers with a fixed list go on sending a third of their requests to the instance that is down.
#[test]
fn callers_of_lost_instances_are_named() {
    let model = testing::model(
        "run: {duration: 20s}\nslo: {availability: 99%}\n\
         services: {s: {instances: 3, balancer: round_robin, endpoints: {e: [{compute: 1ms}]}}}\n\
         workloads: {users: {target: s.e, arrivals: {poisson: {rate: 50/s}}}}\n",
    );
    let plan = CapacityPlan {
        without: vec!["instance:s-2".parse().unwrap()],
        within: 0.5,
        ..quick_plan()
    };
    let found = capacity(&model, &plan, &Progress::new()).unwrap();
    let case = &found.cases[1];
    assert_eq!((case.outcome, case.lost.len()), (Outcome::Below, 0));
    assert_eq!(case.unaware, ["s"]);
}

#[test]
fn a_stop_keeps_what_was_found() {
    let model = mm1("{latency: {p99: 150ms}}", "");
    let stopped_after = |replications: u32| {
        let progress = testing::stopping(move |progress| progress.finished() >= replications);
        capacity(&model, &plan(), &progress)
    };
    assert!(matches!(stopped_after(0), Err(StudyError::Stopped)));
    // A dozen short runs and eight replications on both sides come first.
    let found = stopped_after(40).unwrap();
    assert!(found.stopped.unwrap().contains("stopped by the user"));
    let case = &found.cases[0];
    let runs: u32 = case.loads.iter().map(|one| one.replications).sum();
    assert!((8..=60).contains(&runs), "{runs}");
    assert!(!found.precise || case.outcome == Outcome::Found);
}

/// A shop whose ten workers wait 100 ms each for a slow partner: at 100/s all are occupied, though they compute
/// nothing.
#[test]
fn blocked_workers_are_the_bottleneck() {
    let model = testing::model(
        "run: {duration: 40s, warmup: 5s}\nslo: {latency: {p99: 500ms}}\n\
         services:\n  shop: {workers: 10, scheduling: processor_sharing, cores: 4, endpoints: {buy: [{compute: 1us}, {call: partner.pay}]}}\n  \
         partner: {workers: 1000, endpoints: {pay: [{wait: 100ms}]}}\n\
         workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 50/s}}}}\n",
    );
    let plan = CapacityPlan {
        points: 0,
        within: 0.2,
        ..plan()
    };
    let found = capacity(&model, &plan, &Progress::new()).unwrap();
    let case = &found.cases[0];
    assert!((80.0..101.0).contains(&case.capacity.unwrap()), "{case:?}");
    let bottleneck = case.bottleneck.clone().unwrap();
    assert_eq!(bottleneck.service, "shop");
    assert_eq!(bottleneck.resource, Resource::Workers);
    assert!(
        bottleneck.busy < 0.01 && bottleneck.waiting > 1.0,
        "{bottleneck:?}"
    );
}
