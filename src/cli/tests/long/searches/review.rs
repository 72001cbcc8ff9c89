//! The findings and recommendations of `review`.

use crate::fixtures::review::{each, number};
use crate::support::{NO_RANKING, ask, assert_near};
use serde_json::{Value, json};

/// 10 requests a second of 100 ms keep one core busy, and 3.5 times as many need more than three.
#[test]
fn a_database_gets_a_larger_machine_and_no_further_instances() {
    let model = "
run: {duration: 30s}
slo: {latency: {p99: 1s}}
services: {db: {stateful: true, workers: 50, cores: 2, price: 100, endpoints: {get: [{compute: 100ms}]}}}
workloads: {u: {target: db.get, arrivals: {deterministic: {rate: 10/s}}}}
";
    let args = format!("--effort  0.05  --growth  250%/year  {NO_RANKING}");
    let found = ask(model, "review", &args, 0);
    let horizon = &found["needs"][0]["horizon"];
    assert_eq!(
        ["count", "cores", "cost"].map(|key| number(&horizon[key])),
        [1.0, 4.0, 200.0]
    );
    assert_eq!(found["single_points_of_failure"], json!(["db"]));
}

/// While it is slow, `db` needs 20/s × 160 ms = 3.2 workers. Four instances of two also carry half as much load again, which four
/// workers do not. No other change then has anything left to gain.
#[test]
fn one_fault_gets_one_cure() {
    let model = "
run: {duration: 40s, warmup: 5s}
slo: {availability: 99%}
failure_rates: {instance: none, dependency: none, surge: none, bad_push: none}
policies: {p: [{timeout: 300ms}]}
services: {db: {workers: 2, endpoints: {get: [{compute: 20ms}]}}}
workloads: {u: {target: db.get, policy: p, arrivals: {deterministic: {rate: 20/s}}}}
faults: [{at: 10s, for: 20s, slow: {service: db, factor: 8}}]
";
    let found = ask(model, "review", "--effort  0.1", 0);
    let all = found["recommendations"].as_array().unwrap().iter();
    let cures = all.filter(|it| it["against"] == "own_faults");
    assert_eq!(
        Vec::from_iter(cures.map(|it| &it["settings"])),
        [&json!({"services.db.instances": 4})]
    );
}

/// The 4 % that always fail are 21,000 minutes a year, and the lost instance is 400.
#[test]
fn what_fails_anyway_does_not_hide_the_gain_of_a_safeguard() {
    let model = "
run: {duration: 40s}
slo: {availability: 90%}
failure_rates: {instance: {refusing: {mtbf: 365d, mttr: 400m}, silent: none, slow: none, failing: none}, surge: none, bad_push: none}
services: {web: {workers: 1000, endpoints: {get: [{fail: 4%}]}}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}
";
    let found = ask(model, "review", "--effort  0.1", 0);
    let against = each(&found["recommendations"], "against");
    assert!(against.contains(&&json!("outages")), "{against:?}");
}

/// Without `ads` no request fails, so its loss costs no bad minutes. It still breaks an objective.
#[test]
fn a_service_whose_loss_only_degrades_answers_gets_a_second_instance_too() {
    let model = "
run: {duration: 20s}
slo: {availability: 99%, degraded: 2%}
failure_rates: {instance: {silent: none, slow: none, failing: none}, dependency: none, surge: none, restart: none, bad_push: none}
services:
  web: {workers: 1000, endpoints: {get: [{call: ads.get, optional: true}]}}
  ads: {workers: 1000, endpoints: {get: []}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}
";
    let found = ask(model, "review", "--effort  0.1", 0);
    let settings = &found["recommendations"][0]["settings"];
    assert_eq!(settings["services.ads.instances"], 2, "{settings}");
}

/// The evening's 24 requests a second keep 2.4 instances of `web` busy, 1.2 of `api`, and 1.2 cores of `db`.
const ZONES: &str = "
currency: EUR
run: {duration: 24h, warmup: 10s}
slo: {availability: 99%, latency: {p99: 1s}}
failure_rates: {instance: none, node: none, zone: none, part: none, dependency: none, surge: none, restart: none, bad_push: none}
zones: {a: {nodes: 1}, b: {nodes: 1}, c: {nodes: 1}}
x-pod: &pod {instances: 3, workers: 50, cores: 1, price: 10, balancer: round_robin, discovery: health_check}
services:
  web: {<<: *pod, endpoints: {get: [{compute: 100ms}, {call: api.get}, {call: cart.get}]}}
  api: {<<: *pod, autoscale: {min: 2, max: 4, utilization: 50%}, endpoints: {get: [{compute: 50ms}, {call: db.get}]}}
  cart: {<<: *pod, instances: 6, endpoints: {get: [{compute: 1ms}]}}
  db: {stateful: true, workers: 50, cores: 2, price: 100, endpoints: {get: [{compute: 50ms}]}}
workloads:
  u: {target: web.get, arrivals: {deterministic: {rate: [{at: 0s, rate: 6/s}, {at: 17h, rate: 24/s, ramp: 2h}, {at: 21h, rate: 6/s}]}}}
";

#[test]
fn the_patch_carries_the_horizon_with_each_zone_lost() {
    let args = "--survive  zone  --growth  100%/year  --start  2030-11  --effort  0.02";
    let found = ask(ZONES, "review", args, 0);
    assert_eq!([&found["currency"], &found["start"]], ["EUR", "2030-11"]);

    // Of five instances, a zone leaves the three that 2.4 need. Twice as much with its reserve needs six, of nine.
    let stages = |service: usize, key: &str| {
        ["today", "now", "horizon"].map(|stage| number(&found["needs"][service][stage][key]))
    };
    assert_eq!(stages(0, "running"), [3.0, 5.0, 9.0]);
    assert_eq!(stages(1, "running_cost")[0], 30.0);
    // `db` needs a standby now. Later three cores would do, which no machine has.
    assert_eq!(stages(3, "cores"), [2.0, 2.0, 4.0]);
    assert_eq!(stages(3, "running_cost"), [100.0, 200.0, 400.0]);
    assert!(
        found["patch"]
            .as_str()
            .unwrap()
            .contains("cores: 4, price: 200")
    );
    let savings = &found["plan"]["savings"];
    assert_eq!(each(savings, "setting"), ["services.cart.instances=3"]);
    assert_eq!(savings[0]["cost"], 30.0);

    let hours = &found["day"]["hours"];
    assert_eq!(
        each(hours, "load")[16..22],
        [6.0, 15.0, 24.0, 24.0, 24.0, 6.0]
    );
    assert_eq!(
        [3, 19].map(|hour| &hours[hour]["autoscaled"]["api"]),
        [2, 3]
    );
    assert_eq!(found["day"]["ramp"]["keeps_up"], true);

    // Here the autoscaler finds its number by itself, before the zone is lost.
    let meets_slos = |settings: &Value, zone: &str| {
        let rate = "[{at: 0s, rate: 6/s}, {at: 1s, rate: 48/s, ramp: 5m}]";
        let mut args = format!(
            "--set  run={{duration: 12m, warmup: 8m}}  --set  workloads.u.arrivals.deterministic.rate={rate}  \
             --set  faults=[{{at: 6m, crash: {{zone: {zone}}}}}]"
        );
        for (path, value) in settings.as_object().unwrap() {
            let text = value.as_str().map_or(value.to_string(), str::to_owned);
            args += &format!("  --set  {path}={text}");
        }
        let run = ask(ZONES, "run", &args, 0);
        each(&run["slo"], "met") == [true, true]
    };
    for zone in ["a", "b", "c"] {
        assert!(meets_slos(&found["settings"], zone), "{zone}");
    }
    assert!(!meets_slos(&found["plan"]["now"]["settings"], "a"));
}

/// The step needs 2.5 instances at once, and new ones take a minute.
#[test]
fn an_autoscaler_that_lags_gets_a_higher_minimum() {
    let model = "
run: {duration: 10m, warmup: 10s}
slo: {latency: {p99: 1s}}
services:
  web: {startup: 1m, balancer: round_robin, autoscale: {max: 8, utilization: 50%}, endpoints: {get: [{compute: 100ms}]}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: [{at: 0s, rate: 2/s}, {at: 5m, rate: 25/s}]}}}}
";
    let found = ask(model, "review", &format!("--effort  0.02  {NO_RANKING}"), 0);
    let day = &found["day"];
    assert_eq!(day["ramp"]["lagging"], "web");
    assert_eq!(
        ["ramp", "ramp_with_plan"].map(|key| &day[key]["keeps_up"]),
        [false, true]
    );
    let minimum = |stage: &str| &found["plan"][stage]["settings"]["services.web.autoscale.min"];
    assert_eq!([minimum("now"), minimum("horizon")], [3, 4]);
}

/// Beside `db`, the node has room for three instances of `web`, which carry 30 requests a second.
#[test]
fn an_autoscaler_does_not_take_the_room_of_other_services() {
    let model = "
run: {duration: 1m, warmup: 5s}
slo: {availability: 99%, latency: {p99: 500ms}}
zones: {a: {nodes: 1, cores: 4}}
services:
  web: {requests: {cpu: 1}, balancer: round_robin, autoscale: {max: 8, utilization: 70%}, endpoints: {get: [{compute: 100ms}, {call: db.get}]}}
  db: {requests: {cpu: 0.5}, endpoints: {get: []}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 5/s}}}}
";
    let found = ask(model, "capacity", "--points  0", 0);
    assert_near(&found["cases"][0]["capacity"], 30.0, 0.06);
}

/// 25 requests a second of 100 ms need more than the two cores of a node.
#[test]
fn a_database_that_outgrows_its_node_gets_a_larger_one() {
    let model = "
run: {duration: 30s}
slo: {latency: {p99: 1s}}
zones: {a: {nodes: 2, cores: 2, price: 50, reschedule_after: 0s}}
services: {db: {stateful: true, workers: 50, cores: 2, requests: {cpu: 1}, endpoints: {get: [{compute: 100ms}]}}}
workloads: {u: {target: db.get, arrivals: {deterministic: {rate: 10/s}}}}
";
    let args = format!("--effort  0.02  --growth  150%/year  {NO_RANKING}");
    let found = ask(model, "review", &args, 0);
    assert_eq!(
        found["plan"]["horizon"]["settings"],
        json!({"services.db.cores": 4, "services.db.requests.cpu": 2, "zones.a.cores": 4, "zones.a.price": 100})
    );
}

/// Two instances of `web` carry the load, but beside `other`, zone `a` has room for only one of the four.
#[test]
fn a_zone_gets_room_for_its_share_of_the_instances() {
    let model = "
run: {duration: 30s}
slo: {availability: 99%, latency: {p99: 1s}}
failure_rates: {instance: none, node: none, zone: none, part: none, dependency: none, surge: none, restart: none, bad_push: none}
zones: {a: &zone {nodes: 1, cores: 4, reschedule_after: 1h}, b: *zone}
services:
  web: {instances: 4, requests: {cpu: 1}, balancer: round_robin, discovery: health_check, endpoints: {get: [{compute: 100ms}]}}
  other: {zones: [a], requests: {cpu: 2.5}, endpoints: {get: []}}
workloads: {u: {target: web.get, arrivals: {deterministic: {rate: 15/s}}}}
";
    let found = ask(model, "review", "--effort  0.02  --survive  zone", 0);
    let now = &found["plan"]["now"];
    assert_eq!(now["holds"], true);
    assert_eq!(now["settings"], json!({"zones.a.nodes": 2}));
}

/// The autoscaler settles at 8 instances on 4 nodes, of which the model states one.
#[test]
fn a_review_counts_the_nodes_that_an_autoscaler_adds() {
    let model = "run: {duration: 40s, warmup: 20s}
slo: {availability: 99%}
zones: {z: {nodes: 1, cores: 2, price: 100}}
services:
  a:
    {instances: 2, price: 1, workers: 4, requests: {cpu: 1}, endpoints: {e: [compute: 100ms]},
     autoscale: {min: 2, max: 8, utilization: 10%, interval: 1s, node_startup: 1s}}
workloads: {u: {target: a.e, arrivals: {deterministic: {rate: 10/s}}}}";
    let review = ask(model, "review", "--effort  0.25", 0);
    let needs = review["needs"].as_array().unwrap().iter();
    let costs = needs.filter_map(|need| need["today"]["running_cost"].as_f64());
    assert_eq!(costs.sum::<f64>(), 408.0, "{}", review["needs"]);
}
