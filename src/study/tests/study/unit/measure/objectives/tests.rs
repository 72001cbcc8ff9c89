//! Tests of `measure::objectives`.

use measure::objectives::*;

use crate::unit::testing;
use stormglass_study::{Options, Progress, Variant, run};

fn availability(period_s: Option<f64>) -> Objective {
    Objective {
        period_s,
        ..Objective::share("w", "availability", 0.99)
    }
}

/// 99 % of a day allow 864 s of failure. Four minutes in which a tenth of the requests fails use 24 s of
/// them.
#[test]
fn a_share_that_is_promised_over_a_period_has_a_budget() {
    let day = availability(Some(86_400.0));
    assert!(day.limit(240.0) < 0.9);
    let budget = budget(&day, 0.9, (86_400.0, 240.0 / 86_400.0), 48_000.0);
    let near = |a: f64, b: f64| assert!((a / b - 1.0).abs() < 1e-9, "{a} for {b}");
    near(budget.allowed_s, 864.0);
    near(budget.used_s, 24.0);
    near(budget.used.unwrap(), 24.0 / 864.0);
    near(budget.used_requests, 4_800.0);
    // 200 requests a second over a day, of which one in a hundred may fail.
    near(budget.allowed_requests, 172_800.0);
    // Four hours of the same use more than a day allows; and two days are judged as they are.
    near(day.limit(14_400.0), 0.94);
    near(day.limit(172_800.0), 0.99);
}

/// The database vanishes half-way, and no caller has a timeout: half of the requests never end.
#[test]
fn requests_that_hang_miss_the_objectives() {
    let model = testing::model(
        "
run: {duration: 2m, warmup: 0s}
slo: {availability: 99.9%, latency: {p50: 500ms, p90: 500ms}}
services:
  web: {workers: 100, endpoints: {page: [{call: db.get}]}}
  db: {workers: 50, endpoints: {get: [{compute: 5ms}]}}
workloads: {u: {target: web.page, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 61s, crash: {service: db, mode: blackhole}}]
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let met: Vec<bool> = record.slo.iter().map(|o| o.met).collect();
    assert_eq!(met, [false, true, false, false]);
    assert_eq!(record.slo[3].implied(), Some(Harm::Growth));
    let value = record.slo[0].value.unwrap();
    assert!((value - 61.0 / 120.0).abs() < 0.001, "{value}");
    // The slowest tenth of 120 s began in the first 12 s after the crash, and are followed until 240 s.
    let p90 = record.slo[2].value.unwrap();
    assert!((p90 / 167_000.0 - 1.0).abs() < 0.01, "{p90}");
}

/// A batch of 100 requests, none of which the provider answers: the fallback answers all of them.
#[test]
fn degraded_answers_stand_beside_the_availability_and_have_an_objective() {
    let model = testing::model(
        "
name: fallback
run: {duration: 10s}
slo: {availability: 99%, degraded: 1%, workloads: {robots: {degraded: none}}}
policies: {or_later: [{fallback: {}}]}
services:
  shop: {workers: 99, endpoints: {buy: [{call: bank.pay, policy: or_later}]}}
  bank: {workers: 99, endpoints: {pay: [{fail: 100%}]}}
workloads:
  users: {target: shop.buy, batch: {size: 100}}
  robots: {target: shop.buy, batch: {size: 100}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let found = record.slo.iter();
    let found: Vec<_> = found
        .map(|o| (&*o.workload, &*o.objective, o.value, o.degraded, o.met))
        .collect();
    assert_eq!(
        found,
        [
            ("users", "availability", Some(1.0), Some(1.0), true),
            ("users", "degraded", Some(1.0), None, false),
            ("robots", "availability", Some(1.0), Some(1.0), true),
        ]
    );
}

#[test]
fn a_queue_without_messages_is_not_met() {
    let model = testing::model(
        "
run: {duration: 10s}
slo: {queues: {failed: {delay: {p99: 1m}}}}
services: {shop: {endpoints: {buy: [{compute: 1ms}], look: [{compute: 1ms}]}}}
queues: {failed: {consumer: shop.look}}
workloads: {users: {target: shop.buy, arrivals: {poisson: {rate: 10/s}}}}
",
    );
    let (options, progress) = (Options::default(), Progress::new());
    let record = run(&model, &options, &progress).unwrap();
    assert_eq!((record.slo[0].value, record.slo[0].met), (None, false));
    let mut variant = Variant::new(&model, &options, &progress).unwrap();
    variant.run_up_to(2).unwrap();
    let compliance = variant.compliance().unwrap();
    assert_eq!(compliance.verdict, Verdict::Unclear);
}
