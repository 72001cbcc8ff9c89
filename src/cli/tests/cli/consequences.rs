//! The table of consequences: its price and its verdict are recomputed from the CSV, by the definitions of the manual.

use crate::support::{folder, read, stormglass, table};
use std::collections::BTreeMap;
use tempfile::TempDir;

type Line = BTreeMap<String, String>;

/// In `stalls`, only `fast` fails over, and so loses the writes of 50 ms.
const FAILOVER: &str = "
run: {duration: 40s, replications: 5}
slo: {availability: 99.9%}
policies: {t: [{timeout: 1s}]}
services:
  db: {instances: 2, workers: 50, replication: {protocol: standby, promotion: 12s, lag: 50ms}, endpoints: {insert: [{compute: 2ms}]}}
workloads:
  users: {target: db.insert, policy: t, arrivals: {poisson: {rate: 100/s}}}
scenarios:
  dies: {faults: [{at: 10s, crash: {leader: db, mode: blackhole}}]}
  stalls: {faults: [{at: 10s, for: 8s, pause: {leader: db}}]}
decisions:
  failover: {question: How soon should db fail over?, today: slow, options: {fast: {services.db.replication.promotion: 5s}}}
";

/// While `psp` is down, each layer that retries triples its load.
const RETRIES: &str = "
run: {duration: 40s, replications: 5}
slo: {availability: 99.9%}
policies: {p1: [{timeout: 30s}], p2: [{timeout: 9s}], p3: [{retry: {attempts: 3, backoff: 1ms}}, {timeout: 500ms}]}
services:
  edge: {workers: 500, endpoints: {pay: [{call: trip.pay, policy: p1}]}}
  trip: {workers: 500, endpoints: {pay: [{call: payment.pay, policy: p2}]}}
  payment: {workers: 500, endpoints: {pay: [{call: psp.charge, policy: p3}]}}
  psp: {external: true, workers: 500, endpoints: {charge: [{wait: 5ms}]}}
workloads:
  users: {target: edge.pay, arrivals: {deterministic: {rate: 30/s}}}
scenarios:
  errors: {faults: [{at: 10s, for: 10s, errors: {service: psp, ratio: 30%}}]}
  down: {faults: [{at: 10s, for: 10s, errors: {service: psp, ratio: 100%}}]}
decisions:
  retries:
    question: Which layers should retry?
    today: one
    options:
      everywhere: {policies.p1.retry: {attempts: 3, backoff: 1ms}, policies.p2.retry: {attempts: 3, backoff: 1ms}}
";

/// Two copies of each request pay below a third of the capacity of exponential servers (Vulimiri and others, 2013).
const COPIES: &str = "
run: {duration: 3100s, warmup: 100s}
policies: {copies: [{hedge: {attempts: 2, delay: 0s}}]}
services:
  store: {instances: 50, workers: 1, endpoints: {get: [{compute: {exponential: {mean: 1s}}}]}}
workloads:
  users: {target: store.get, policy: copies, arrivals: {poisson: {rate: 20/s}}}
";

fn number(line: &Line, column: &str) -> Option<f64> {
    line[column].parse().ok()
}

/// Whether the first setting misses an SLO, or does a harm, that the rival avoids.
fn avoids(first: &Line, rival: &Line) -> bool {
    let is_harmless = first["subject"] == "harm"
        && number(rival, "value") == Some(0.0)
        && number(first, "value") > Some(0.0);
    is_harmless || first["verdict"] == "missed" && rival["verdict"] == "met"
}

fn is_ahead(rival: &Line) -> bool {
    let limits = ["half_width", "tolerance"].map(|column| number(rival, column));
    limits
        .iter()
        .all(|limit| limit.is_some() && number(rival, "advantage") > *limit)
}

fn objects(first: &Line, rival: &Line) -> bool {
    avoids(first, rival) && first["verdict"] != "met"
        || first["subject"] == "named" && is_ahead(rival)
}

/// The lines of the first setting that are its price, and the verdict, after checking that the file says the same.
fn recomputed(dir: &TempDir) -> (Vec<Line>, &'static str) {
    let lines = table(dir, "o/consequences.csv");
    let rows =
        lines.chunk_by(|a, b| (&a["scenario"], &a["metric"]) == (&b["scenario"], &b["metric"]));
    let (mut price, mut is_withheld, mut mends_an_slo) = (Vec::new(), false, false);
    for row in rows {
        let (first, rivals) = row.split_first().unwrap();
        let has_objection = rivals.iter().any(|rival| objects(first, rival));
        let mut nearest = rivals
            .iter()
            .enumerate()
            .filter(|(at, it)| *at == 0 || it["is_baseline"] == "true");
        let is_price =
            has_objection || nearest.any(|(_, rival)| avoids(first, rival) || is_ahead(rival));
        assert_eq!(first["is_price"], is_price.to_string(), "{row:?}");
        price.extend(is_price.then(|| first.clone()));
        is_withheld |= has_objection;
        let misses_today = |it: &Line| it["is_baseline"] == "true" && it["verdict"] == "missed";
        mends_an_slo |= first["verdict"] == "met" && rivals.iter().any(misses_today);
    }
    let baseline = lines.iter().find(|it| it["is_baseline"] == "true");
    let verdict = match baseline {
        _ if is_withheld => "trade_off",
        Some(own) if own["setting"] == lines[0]["setting"] => "keep",
        Some(own) if own["rank"] == lines[0]["rank"] && !mends_an_slo => "unclear",
        _ => "take",
    };
    assert_eq!(lines[0]["choice"], verdict);
    (price, verdict)
}

/// The folder of a comparison, and its record.
fn compared(model: &str, flags: &str) -> (TempDir, String) {
    let dir = folder(&[("m.yaml", model)]);
    let (record, _) = stormglass(
        dir.path(),
        &*format!("compare m.yaml --format markdown --out o{flags}"),
        0,
    );
    (dir, record)
}

fn values(dir: &TempDir, scenario: &str, metric: &str, column: &str) -> BTreeMap<String, f64> {
    let own = table(dir, "o/consequences.csv").into_iter();
    let own = own.filter(|it| it["scenario"] == scenario && it["metric"] == metric);
    own.map(|it| (it["setting"].clone(), number(&it, column).unwrap()))
        .collect()
}

#[test]
fn a_needless_failover_is_a_trade_off_whose_price_is_the_lost_writes() {
    let (dir, record) = compared(FAILOVER, "");
    let (price, verdict) = recomputed(&dir);
    assert_eq!(verdict, "trade_off");
    let lost = values(&dir, "stalls", "groups.db.lost_writes", "count");
    assert!(
        lost["slow"] == 0.0 && (2.0..8.0).contains(&lost["fast"]),
        "{lost:?}"
    );
    assert!(
        values(&dir, "dies", "groups.db.lost_writes", "count")
            .values()
            .all(|count| *count > 0.0)
    );
    assert!(
        price
            .iter()
            .any(|it| it["scenario"] == "stalls" && it["subject"] == "harm")
    );
    assert!(
        record.split('|').next().unwrap().contains("lost writes"),
        "{record}"
    );
}

/// Both settings lose the writes of 50 ms when the primary dies. The one that fails over sooner then takes more writes.
#[test]
fn the_same_harm_among_more_work_is_no_gain() {
    let (dir, _) = compared(FAILOVER, "");
    let lost = values(&dir, "dies", "groups.db.lost_writes", "count");
    assert!((lost["fast"] - lost["slow"]).abs() < 0.01, "{lost:?}");
    let lines = table(&dir, "o/consequences.csv").into_iter();
    let of_harm = |it: &Line| it["scenario"] == "dies" && it["metric"] == "groups.db.lost_writes";
    for line in lines.filter(of_harm) {
        assert_eq!(number(&line, "half_width"), None, "{line:?}");
    }
}

#[test]
fn retries_at_every_layer_have_the_load_on_the_last_service_as_their_price() {
    let (dir, record) = compared(RETRIES, "");
    let (price, verdict) = recomputed(&dir);
    assert_eq!(verdict, "take");
    let peaks = values(&dir, "down", "services.psp.arrivals_peak", "value");
    for (setting, attempts) in [("one", 3.0), ("everywhere", 27.0)] {
        assert!(
            (peaks[setting] / (30.0 * attempts) - 1.0).abs() < 0.03,
            "{peaks:?}"
        );
    }
    assert!(
        price
            .iter()
            .any(|it| it["metric"] == "services.psp.arrivals_peak")
    );
    assert!(
        record.split('|').next().unwrap().contains("psp"),
        "{record}"
    );
    assert!(record.contains("27 attempts"), "{record}");
}

#[test]
fn a_named_metric_withholds_the_advice() {
    let (dir, _) = compared(RETRIES, " --metric users.latency.mean");
    assert_eq!(recomputed(&dir).1, "trade_off");
}

#[test]
fn the_advantage_is_the_mean_of_the_paired_differences() {
    let (dir, _) = compared(FAILOVER, "");
    let runs = table(&dir, "o/replications.csv");
    let of = |setting: &str| {
        let own = runs.iter().filter(|it| {
            [&it["scenario"], &it["metric"], &it["setting"]]
                == ["dies", "users.availability", setting]
        });
        Vec::from_iter(own.map(|it| number(it, "value").unwrap()))
    };
    let differences = Vec::from_iter(
        of("slow")
            .iter()
            .zip(of("fast"))
            .map(|(slow, fast)| slow - fast),
    );
    let mean = differences.iter().sum::<f64>() / 5.0;
    let variance = differences
        .iter()
        .map(|it| (it - mean).powi(2))
        .sum::<f64>()
        / 4.0;
    // Student's t with four degrees of freedom, at 99.5 %.
    let half_width = 4.604 * (variance / 5.0).sqrt();
    let lines = table(&dir, "o/consequences.csv");
    let line = lines.iter().find(|it| {
        [&it["scenario"], &it["metric"], &it["setting"]] == ["dies", "users.availability", "slow"]
    });
    for (column, expected) in [("advantage", mean), ("half_width", half_width)] {
        let found = number(line.unwrap(), column).unwrap();
        assert!(
            (found / expected - 1.0).abs() < 0.05,
            "{column}: {found}, {expected}"
        );
    }
}

#[test]
fn curves_that_cross_are_a_trade_off_at_the_place_of_the_formula() {
    let experiment = "
model: m.yaml
vary: {workloads.users.arrivals.poisson.rate: [15/s, 17.5/s], policies.copies.hedge.attempts: [1, 2]}
replications: 8
metrics: [users.latency.mean]
";
    let dir = folder(&[("m.yaml", COPIES), ("e.yaml", experiment)]);
    let (text, _) = stormglass(dir.path(), "sweep e.yaml --out o --format markdown", 0);
    assert_eq!(recomputed(&dir).1, "trade_off");
    let place = text
        .split("cross near ")
        .nth(1)
        .and_then(|rest| rest.split('/').next());
    let place: f64 = place.unwrap().parse().unwrap();
    assert!((place - 50.0 / 3.0).abs() < 0.5, "{text}");
}

#[test]
fn a_record_fits_one_page() {
    let words = |text: &str| {
        text.split_whitespace()
            .filter(|it| it.contains(char::is_alphanumeric))
            .count()
    };
    for model in [FAILOVER, RETRIES] {
        let (_, record) = compared(model, "");
        for (end, most) in [("\n|", 60), ("Appendix", 350)] {
            let (before, _) = record.split_once(end).unwrap();
            assert!(words(before) <= most, "{before}");
        }
    }
}

#[test]
fn markdown_and_html_have_every_warning() {
    let model = "
run: {duration: 30s}
slo: {latency: {p99: 1s}}
services: {api: {workers: 8, endpoints: {get: [{compute: {exponential: {mean: 10ms}}}]}}}
workloads: {users: {target: api.get, arrivals: {poisson: {rate: 50/s}}}}
scenarios:
  hiccups: {faults: [{mtbf: {exponential: {mean: 40s}}, mttr: {exponential: {mean: 1s}}, pause: {service: api}}]}
decisions: {size: {question: More workers?, options: {more: {services.api.workers: 16}}}}
";
    let (dir, record) = compared(model, "");
    stormglass(dir.path(), "report o", 0);
    let stored: serde_json::Value = serde_json::from_str(&read(&dir, "o/comparison.json")).unwrap();
    let warnings = stored["by_scenario"]["scenarios"][1]["warnings"]
        .as_array()
        .unwrap();
    let letters = |text: &str| {
        text.replace("<code>", "")
            .replace("</code>", "")
            .replace(|it: char| !it.is_alphanumeric(), "")
            .to_lowercase()
    };
    assert!(!warnings.is_empty());
    for page in [record, read(&dir, "o/report.html")] {
        for warning in warnings {
            assert!(
                letters(&page).contains(&letters(warning.as_str().unwrap())),
                "{warning}"
            );
        }
    }
}

/// No value of `per_request` helps against a crash of 10 s in 110 s, and the p99 is the only SLO that an option mends.
#[test]
fn a_clear_miss_depends_on_no_assumption_and_a_mended_slo_is_clearly_better() {
    let model = "
run: {duration: 2m, warmup: 10s}
slo: {availability: 99%, latency: {p99: 400ms}}
policies: {p: [{timeout: 2s}]}
services:
  gate: {workers: 64, endpoints: {get: [{call: list.get, policy: p}]}}
  list: {workers: 4, endpoints: {get: [{compute: {exponential: {mean: 40ms}}}]}}
workloads: {users: {target: gate.get, arrivals: {poisson: {rate: 20/s}}}}
scenarios:
  slow: {faults: [{at: 40s, for: 10s, slow: {service: list, factor: 4}}]}
  crash: {faults: [{at: 40s, for: 10s, crash: {service: list}}]}
decisions:
  d:
    question: Which?
    options:
      larger: {services.list.workers: 16}
      retry: {policies.p: [{retry: {attempts: 3, backoff: 100ms, jitter: full}}, {timeout: 200ms}]}
";
    let (dir, _) = compared(model, "");
    let lines = table(&dir, "o/consequences.csv").into_iter();
    let crash =
        lines.filter(|it| it["scenario"] == "crash" && it["metric"] == "users.availability");
    assert_eq!(
        Vec::from_iter(crash.map(|it| it["verdict"].clone())),
        ["missed"; 3]
    );
    assert_ne!(recomputed(&dir).1, "unclear");
}
