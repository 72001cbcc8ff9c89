//! `stormglass review` with harm that no purchase prevents, and with harm that one does.

use crate::fixtures::review_harms::STANDBY;
use crate::support::ask;
use serde_json::{Value, json};

/// An instance of `desk` carries 20 requests a second. One that crashes between its two calls leaves an order half done.
const TICKETS: &str = "
run: {duration: 20s, warmup: 2s}
zones: {a: {}, b: {}, c: {}}
slo: {availability: 99%, latency: {p99: 2s}}
policies: {patient: [{timeout: 3s}]}
stores: {seats: {owner: hall}, cards: {owner: bank}}
orders: {workload: fans, effects: [seats.taken, cards.charged]}
services:
  desk:
    instances: 3
    cores: 1
    workers: 100
    balancer: round_robin
    discovery: {health_check: {interval: 1s, timeout: 200ms}}
    endpoints: {buy: [compute: 50ms, call: hall.take, call: bank.charge]}
  hall: {external: true, workers: 500, endpoints: {take: [write: seats.taken, wait: 200ms]}}
  bank: {external: true, workers: 500, endpoints: {charge: [write: cards.charged]}}
workloads: {fans: {target: desk.buy, policy: patient, arrivals: {poisson: {rate: 20/s}}}}
";

fn review(model: &str, args: &str) -> Value {
    let args = format!("--start  2030-01  --effort  0.05  --no-risks  {args}");
    ask(model, "review", &args, 0)
}

fn is_planned(found: &Value) -> bool {
    let mut months = found["timeline"]["months"].as_array().unwrap().iter();
    months.all(|month| month["holds"] == true)
}

/// How many warnings name a key.
fn naming(found: &Value, key: &str) -> usize {
    let warnings = found["warnings"].as_array().unwrap().iter();
    warnings
        .filter(|text| text.as_str().unwrap().contains(key))
        .count()
}

fn verdict_after_zone_loss(found: &Value) -> &Value {
    let mut cells = found["loads"][0]["cells"].as_array().unwrap().iter();
    &cells.find(|cell| cell["case"] == "zone").unwrap()["holds"]
}

/// With its reserve, the demand ends at 42 a second. That takes three instances after the loss, and so five before it.
#[test]
fn an_order_that_a_crash_cuts_off_does_not_block_the_plan() {
    let found = review(TICKETS, "--growth  100%/year  --survive  zone");
    assert!(is_planned(&found));
    assert_eq!(found["settings"], json!({"services.desk.instances": 5}));
    assert_eq!(naming(&found, "`slo.orders.wrong`"), 1);
    assert_eq!(verdict_after_zone_loss(&found), true);
}

#[test]
fn a_stated_limit_that_no_purchase_meets_is_missed_beside_the_plan() {
    let args = "--growth  0%/year  --survive  zone  --set  slo.orders.wrong=0%";
    let found = review(TICKETS, args);
    assert!(is_planned(&found));
    assert_eq!(found["settings"], json!({}));
    assert_eq!(naming(&found, "`slo.orders.wrong`"), 1);
    assert_eq!(verdict_after_zone_loss(&found), false);
}

/// An instance of `mailer` handles 10 messages a second, and the demand ends at 33.6.
const MAIL: &str = "
run: {duration: 30s, warmup: 2s}
slo: {availability: 99%}
services:
  front: {external: true, workers: 100, endpoints: {send: [publish: mail]}}
  mailer: {instances: 3, workers: 1, stateful: false, endpoints: {send: [compute: 100ms]}}
queues: {mail: {consumer: mailer.send, expire_after: 300ms, max_deliveries: 1}}
workloads: {u: {target: front.send, arrivals: {poisson: {rate: 8/s}}}}
";

/// The four instances of the utilization law, and a spare one, would still let messages expire. The only finding is
/// that a crash loses the message that is being handled.
#[test]
fn lost_messages_that_more_instances_prevent_are_bought_off() {
    let found = review(
        MAIL,
        "--growth  300%/year  --set  queues.mail.expire_after=100ms",
    );
    assert!(is_planned(&found));
    assert!(found["settings"]["services.mailer.instances"].as_u64() > Some(5));
    assert_eq!(naming(&found, "`slo.queues.mail.lost`"), 1);
}

#[test]
fn messages_that_are_lost_at_any_load_do_not_block_the_plan() {
    let model = MAIL.replace("[compute: 100ms]", "[compute: 100ms, fail: 2%]");
    let found = review(&model, "--growth  300%/year");
    assert!(is_planned(&found));
    assert!(found["settings"]["services.mailer.instances"].as_u64() >= Some(4));
    assert!(naming(&found, "`slo.queues.mail.lost`") > 0);
    assert_eq!(found["outcome"], "misses");
}

#[test]
fn writes_that_a_failover_loses_are_a_finding_and_miss_a_stated_limit() {
    for (limit, holds) in [("", true), ("  --set  slo.groups.db.lost_writes=0%", false)] {
        let args = format!("--growth  0%/year  --survive  instance{limit}");
        let found = review(STANDBY, &args);
        assert!(is_planned(&found));
        assert_eq!(naming(&found, "`slo.groups.db.lost_writes`"), 1);
        assert_eq!(found["loads"][0]["cells"][1]["holds"], holds);
    }
}
