//! All questions about the same random models: their answers must not contradict each other.
//!
//! `STORMGLASS_MODELS=50` tries more than one model of each kind.

use crate::support::{NO_RANKING, command, folder};
use serde_json::Value;
use tempfile::TempDir;

/// SplitMix64.
struct Random(u64);

impl Random {
    fn pick<T: Copy>(&mut self, among: &[T]) -> T {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let x = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        among[((x ^ (x >> 31)) % among.len() as u64) as usize]
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Queue,
    Transaction,
    ClosedUsers,
}

/// A shop whose `back` is between half and three quarters busy, and a change that takes away some of its reserve.
fn model(kind: Kind, random: &mut Random) -> (String, &'static str) {
    let (rate, instances) = (random.pick(&[8, 12, 16]), random.pick(&[2, 3, 4]));
    let work = random.pick(&[500, 625, 750]) * 4 * instances / rate;
    let protocol = random.pick(&["two_phase_commit", "saga", "tcc"]);
    let participants = match protocol {
        "saga" => "{work: side.hold, undo: side.free}, back.work",
        _ => "side.hold, back.work",
    };
    let step = match kind {
        Kind::Queue => "{publish: jobs}".to_owned(),
        Kind::Transaction => format!(
            "{{transaction: {{protocol: {protocol}, participants: [{participants}], keys: {{count: 1000000}}}}}}"
        ),
        Kind::ClosedUsers => "{call: back.work, policy: again}".to_owned(),
    };
    let (objective, more) = match kind {
        Kind::Queue => (
            ", queues: {jobs: {delay: {p95: 20s}}}",
            "queues: {jobs: {consumer: back.work}}",
        ),
        Kind::Transaction => (
            "",
            "orders: {workload: users, effects: [seats.held, money.charged]}",
        ),
        Kind::ClosedUsers => (
            "",
            "  staff: {target: front.buy, closed: {users: 2, think: 2s}}",
        ),
    };
    let times = random.pick(&["exponential: {mean", "gamma: {cv: 0.5, mean"]);
    let check = "discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 2}}";
    let text = format!(
        "run: {{duration: 3m, warmup: 20s}}
slo: {{availability: 98%, latency: {{p95: 6s}}{objective}}}
policies: {{client: [{{timeout: 20s}}], again: [{{retry: {{attempts: 2, another: true}}}}]}}
stores: {{seats: {{owner: side}}, money: {{owner: back}}}}
services:
  front: {{instances: 2, threading: async, {check}, endpoints: {{buy: [{step}]}}}}
  side: {{workers: 8, endpoints: {{hold: [{{compute: 5ms}}, {{fail: 0.5%}}, {{write: seats.held}}], free: [{{compute: 1ms}}]}}}}
  back: {{instances: {instances}, workers: 4, {check}, endpoints: {{work: [{{compute: {{{times}: {}ms}}}}}}, {{write: money.charged}}]}}}}
workloads:
  users: {{target: front.buy, policy: client, keys: {{count: 1000000}}, arrivals: {{poisson: {{rate: {rate}/s}}}}}}
{more}
",
        work / random.pick(&[1, 2, 3])
    );
    let changes = [
        "services.front.instances=1",
        "services.front.discovery=static",
        "services.back.workers=3",
    ];
    (text, random.pick(&changes))
}

fn ask(dir: &TempDir, args: &str) -> Value {
    let output = command(dir.path(), &format!("{args} --format json"))
        .output()
        .unwrap();
    let failure = |_| panic!("{args}: {}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap_or_else(failure)
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// What is contradictory in the answers about a model.
fn contradictions(text: &str, change: &str) -> Vec<String> {
    let space = "model: m.yaml\nvary: {services.back.workers: [1, 2, 3, 4, 6]}\n";
    let (dir, mut found) = (folder(&[("m.yaml", text), ("e.yaml", space)]), Vec::new());
    if ask(&dir, "run m.yaml")["orders"]["wrong"].as_u64() > Some(0) {
        found.push("orders go wrong without a fault".to_owned());
    }

    for search in [
        "size m.yaml",
        "tune e.yaml --minimize services.back.workers",
    ] {
        let answer = ask(&dir, search);
        let settings = answer["settings"].as_object().unwrap().iter();
        let sets =
            String::from_iter(settings.map(|(path, value)| format!(" --set {path}={value}")));
        let long = ask(
            &dir,
            &format!("run m.yaml --duration 1h --replications 3 --seed 99{sets}"),
        );
        let missed = list(&long["slo"]).find(|it| it["met"] == false);
        if let Some(missed) = missed.filter(|_| answer["best"]["verdict"] == "met") {
            found.push(format!("{search} finds{sets}, and a long run has {missed}"));
        }
    }

    let own = ask(
        &dir,
        "capacity m.yaml --within 10% --points 0 --max-replications 16",
    );
    let review = ask(&dir, &format!("review m.yaml --effort 0.3 {NO_RANKING}"));
    let [own, reviewed] = [&own, &review["headroom"]["capacity"]].map(|it| {
        let end = |key: &str| it["cases"][0][key].as_f64();
        (
            end("low").unwrap_or(0.0),
            end("high").unwrap_or(f64::INFINITY),
        )
    });
    // Their runs differ in length, and so in how far a queue gets from its steady state.
    if own.0 > 1.05 * reviewed.1 || reviewed.0 > 1.05 * own.1 {
        found.push(format!(
            "the capacity is within {own:?}, and by the review within {reviewed:?}"
        ));
    }

    let [old, new] = [String::new(), format!(" --set {change}")].map(|set| {
        ask(
            &dir,
            &format!("weakest m.yaml --max-faults 1 --effort 0.3{set}"),
        )
    });
    let names = Vec::from_iter(
        list(&old["weaknesses"])
            .map(|it| &it["name"])
            .chain(list(&old["unclear"])),
    );
    if let Some(only) = list(&new["weaknesses"]).find(|it| !names.contains(&&it["name"])) {
        let verdict = ask(
            &dir,
            &format!("compare m.yaml --with {change} --under-faults"),
        );
        if verdict["outcome"] != "worse" {
            found.push(format!(
                "{} hurts only with {change}, which is {}",
                only["name"], verdict["outcome"]
            ));
        }
    }
    found
}

fn check(kind: Kind) {
    let count = std::env::var("STORMGLASS_MODELS").map_or(1, |count| count.parse().unwrap());
    let mut failures = Vec::new();
    for seed in 0..count {
        let (text, change) = model(kind, &mut Random(3 * seed + kind as u64));
        failures.extend(
            contradictions(&text, change)
                .iter()
                .map(|it| format!("{text}{it}")),
        );
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
fn about_queues() {
    check(Kind::Queue);
}

#[test]
fn about_transactions() {
    check(Kind::Transaction);
}

#[test]
fn about_closed_users() {
    check(Kind::ClosedUsers);
}
