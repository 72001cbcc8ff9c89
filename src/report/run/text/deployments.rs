//! Deployments on the page: when they began, how long they took and what failed meanwhile. For those that went
//! wrong: how long the rollback took, and what it cost.

use super::columns::{counts, table};
use media::document::Document;
use media::style::Tone;
use media::units::{NOTHING, clock, count, seconds};
use std::collections::BTreeMap;
use study::record::Entry;

/// The tables of the changes; nothing if there are none.
pub fn write(deployments: &[Entry], doc: &mut Document) {
    let labels: Vec<String> = deployments.iter().map(Entry::label).collect();
    let (kind, rows) = (
        ("deployments", "deployment"),
        labels.iter().zip(deployments),
    );
    let notes = [
        ("held back", "held_back"),
        ("superseded", "overtaken"),
        ("rolled back", "rolled_back"),
        ("failed probes", "failed_probes"),
        ("given up", "given_up"),
        ("wrong writes", "wrong_writes"),
        ("undone", "undone_writes"),
        ("good writes lost", "lost_writes"),
    ];
    let failed = |n| (count(n), if n > 0 { Tone::Bad } else { Tone::Plain });
    table(kind, rows.clone(), &[])
        .column("began", |(_, d)| d.mean("began_s").map(clock))
        .column("everywhere", |(_, d)| rollout(d))
        .column("requests failed\nuntil it settled", |(_, d)| {
            failed(d.count("failed_requests"))
        })
        .notes(|(_, d)| counts(d, &notes))
        .section("Deployments", doc);
    let columns = [
        ("alarms", "detected"),
        ("false", "false_alarms"),
        ("to detect", "detect_s"),
        ("to react", "react_s"),
        ("execute", "execute_s"),
        ("verify", "verify_s"),
    ];
    let alarmed = rows.filter(|(_, d)| d.count("detected") + d.count("rolled_back") > 0);
    table(kind, alarmed, &columns).section("Alarms and rollbacks", doc);
}

/// The services whose number of ready instances has changed, or that hold up a drain.
pub(super) fn write_instances(services: &BTreeMap<String, Entry>, doc: &mut Document) {
    let is_stuck = |own: &Entry| own.get("drain_s").is_some() && own.mean("drain_s").is_none();
    let rows = (services.iter())
        .filter(|(_, own)| own.mean("fewest_ready") != own.mean("most_pods") || is_stuck(own));
    let columns = [("fewest ready", "fewest_ready"), ("most pods", "most_pods")];
    table(("services", "service"), rows, &columns)
        .notes(|(_, own)| match own.mean("drain_s") {
            Some(time) => (time > 0.0).then(|| format!("drained in {}", seconds(time))),
            None => is_stuck(own).then(|| "the drain has not finished".to_owned()),
        })
        .section("Instances", doc);
}

/// How long it took until all instances had the change, or why that is not known.
fn rollout(change: &Entry) -> String {
    match change.mean("rollout_s") {
        Some(mean) => format!("after {}", seconds(mean)),
        None if change.count("began") == 0 => NOTHING.into(),
        None if change.word("service") == "config" => NOTHING.into(),
        None => "never".into(),
    }
}
