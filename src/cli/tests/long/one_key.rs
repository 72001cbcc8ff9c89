//! `explain` against brute force: each setting of a model is changed by itself, and `run` says what that does.
//!
//! Only the model file, the published schema and `run` decide what is right here. `ONE_KEY_MODELS=FOLDER` checks other models.

use crate::support::{command, folder, stormglass};
use itertools::{Itertools, iproduct};
use rayon::prelude::*;
use serde_json::Value;
use std::path::Path;

const MODELS: [&str; 5] = [
    "tests/long/searches/first_fixes/returning_member.yaml",
    "tests/long/searches/first_fixes/same_instance.yaml",
    "tests/long/searches/first_fixes/poison.yaml",
    "../study/tests/incidents/limits/refused_probe.yaml",
    "../study/tests/incidents/limits/exclusive_hold.yaml",
];
/// The roles of keys that a team can change without buying anything or writing code.
const FREE_ROLES: [&str; 4] = ["tuning", "threshold", "capacity", "detail"];
const FACTORS: [f64; 2] = [0.1, 4.0];
/// No search has seen this seed.
const FRESH_SEED: &str = "4711";

#[test]
fn explain_finds_what_one_key_does_and_hides_no_price() {
    let files = match std::env::var_os("ONE_KEY_MODELS") {
        Some(folder) => {
            let all = Path::new(&folder).read_dir().unwrap();
            let all = all.map(|entry| entry.unwrap().path());
            Vec::from_iter(all.filter(|file| file.extension().is_some_and(|it| it == "yaml")))
        }
        None => Vec::from_iter(MODELS.map(|file| Path::new(env!("CARGO_MANIFEST_DIR")).join(file))),
    };
    let (schema, _) = stormglass(folder(&[]).path(), "schema", 0);
    let schema: Value = serde_json::from_str(&schema).unwrap();
    let findings: Vec<String> = files
        .par_iter()
        .flat_map_iter(|file| {
            let findings = check(file, &schema).into_iter();
            findings.map(move |finding| format!("{}: {finding}", file.display()))
        })
        .collect();
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

fn check(file: &Path, schema: &Value) -> Vec<String> {
    let answer = ask(file, &["explain"], &[]).expect("the model is valid");
    let search = &answer["search"];
    let fixes = [&answer["cures"], &search["reworks"]].into_iter();
    let fixes = fixes
        .flat_map(items)
        .sorted_by_key(|it| it["rank"].as_u64());
    let fixes = Vec::from_iter(fixes);
    let mut findings = Vec::new();

    let text = std::fs::read_to_string(file).unwrap();
    let tree = model::read(&text, "m.yaml", &(), &[]).unwrap().sources;
    let mut changes = Vec::new();
    for section in ["policies", "services", "queues"] {
        let value = tree.json(section).unwrap_or_default();
        add_changes(schema, section, &value, &mut changes);
    }
    // On a seed without the incident, any change would seem to work.
    if meets(&run(file, &[]).unwrap()) {
        changes.clear();
    }
    let works = |change: &&String| run(file, &[change.to_string()]).is_some_and(|it| meets(&it));
    let working = Vec::from_iter(changes.iter().filter(works));
    for change in &working {
        let key = change
            .split('=')
            .next()
            .unwrap()
            .rsplit('.')
            .next()
            .unwrap();
        let mut tried = items(&search["table"]["tried"]);
        if !tried.any(|it| it["change"].as_str().unwrap().contains(key)) {
            findings.push(format!("`{change}` meets the SLOs, and was not tried"));
        }
    }

    let limits = items(&answer["diagnosis"]["incidents"]).flat_map(|it| items(&it["limits"]));
    match limits.into_iter().find(|limit| limit["confirmed"] == true) {
        None if !working.is_empty() => {
            findings.push(format!("no setting is named, although {working:?} decide"));
        }
        Some(limit) if !fixes.iter().any(|fix| moves(fix, &limit["path"])) => {
            findings.push(format!("no fix moves {}", limit["path"]));
        }
        _ => {}
    }

    let runs = fixes.iter().map(|fix| run(file, &sets_of(fix)).unwrap());
    let runs = Vec::from_iter(runs);
    if !runs.iter().map(|it| &it["fingerprint"]).all_unique() {
        findings.push("two fixes give the same events".to_owned());
    }
    let mut behind_a_price = None;
    for fix in fixes.iter().filter(|fix| fix["holds"] == true) {
        let Some(fault) = breaking_fault(file, fix) else {
            findings.extend(behind_a_price.take());
            continue;
        };
        let name = &fix["change"];
        if items(&fix["drawbacks"]).next().is_none() {
            findings.push(format!("{name} misses an SLO in {fault}, and has no price"));
        }
        behind_a_price = Some(format!("{name} misses an SLO in {fault}, and leads"));
    }
    findings
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// `None` if the model is not valid with these sets.
fn ask(file: &Path, question: &[&str], sets: &[String]) -> Option<Value> {
    let mut command = command(file.parent().unwrap(), question);
    command
        .arg(file)
        .args(["--format", "json", "--threads", "1"]);
    command.args(sets.iter().flat_map(|set| ["--set", set]));
    let output = command.output().unwrap();
    (output.status.success()).then(|| serde_json::from_slice(&output.stdout).unwrap())
}

fn run(file: &Path, sets: &[String]) -> Option<Value> {
    let question = ["run", "--replications", "1", "--seed", FRESH_SEED];
    ask(file, &question, sets)
}

fn meets(run: &Value) -> bool {
    items(&run["slo"]).all(|slo| slo["met"] == true)
}

fn moves(fix: &Value, path: &Value) -> bool {
    let mut paths = fix["settings"].as_object().unwrap().keys();
    paths.any(|own| path.as_str().unwrap().starts_with(own))
}

fn sets_of(fix: &Value) -> Vec<String> {
    let settings = fix["settings"].as_object().unwrap().iter();
    Vec::from_iter(settings.map(|(path, value)| match value {
        Value::String(text) => format!("{path}={text}"),
        other => format!("{path}={other}"),
    }))
}

/// Each written setting up and down, and each word and flag of the records that a written map fits.
fn add_changes(schema: &Value, path: &str, value: &Value, changes: &mut Vec<String>) {
    for (position, item) in items(value).enumerate() {
        add_changes(schema, &format!("{path}.{position}"), item, changes);
    }
    let Some(map) = value.as_object() else { return };
    for (key, inner) in map {
        add_changes(schema, &format!("{path}.{key}"), inner, changes);
    }
    let definitions = schema["$defs"].as_object().unwrap().values();
    let records = definitions.filter_map(|it| it["properties"].as_object());
    let records = records.filter(|keys| map.keys().all(|key| keys.contains_key(key)));
    for (key, declared) in records.flatten().unique_by(|(key, _)| *key) {
        if FREE_ROLES.iter().any(|role| declared["x-role"] == *role) {
            let scaled = FACTORS.iter().filter_map(|by| scaled(map.get(key)?, *by));
            let values = scaled.chain(words(schema, declared));
            changes.extend(values.map(|new| format!("{path}.{key}={new}")));
        }
    }
}

fn scaled(value: &Value, factor: f64) -> Option<String> {
    if let Some(count) = value.as_u64() {
        return Some((factor * count as f64).round().max(1.0).to_string());
    }
    let text = value.as_str()?;
    let (number, unit) = text.split_at(text.find(|it: char| !it.is_ascii_digit() && it != '.')?);
    Some(format!("{}{unit}", factor * number.parse::<f64>().ok()?))
}

fn words(schema: &Value, declared: &Value) -> Vec<String> {
    if let Some(target) = declared["$ref"].as_str() {
        return words(schema, schema.pointer(&target[1..]).unwrap());
    }
    if declared["type"] == "boolean" {
        return vec!["true".to_owned(), "false".to_owned()];
    }
    let own = declared["const"].as_str().filter(|word| *word != "none");
    let inner = items(&declared["oneOf"]).flat_map(|form| words(schema, form));
    inner.chain(own.map(str::to_owned)).collect()
}

/// An everyday fault of a service that a fix changes, in which the SLOs are met without the fix and missed with it.
fn breaking_fault(file: &Path, fix: &Value) -> Option<String> {
    let sets = sets_of(fix);
    let services = sets.iter().filter_map(|set| {
        let (service, _) = set.strip_prefix("services.")?.split_once('.')?;
        Some(service)
    });
    let faults = [
        "{mtbf: 10s, mttr: 600ms, pause: {leader: SERVICE}}",
        "{at: 30s, for: 20s, errors: {service: SERVICE, ratio: 20%}}",
    ];
    let faults = iproduct!(services.unique(), faults);
    let mut faults = faults.map(|(service, fault)| fault.replace("SERVICE", service));
    faults.find(|fault| {
        let fault = [format!("faults=[{fault}]")];
        run(file, &fault).is_some_and(|it| meets(&it))
            && run(file, &[&sets[..], &fault].concat()).is_some_and(|it| !meets(&it))
    })
}
