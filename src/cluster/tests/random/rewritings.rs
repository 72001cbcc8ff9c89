//! Two ways to say the same give the same result.
//!
//! A step draws its random numbers by its position in the model, so both ways have the same number of steps.

use super::check::{read, read_or_report};
use super::history::{Deed, What, first_difference_beyond, results, with_faults};
use super::laws::run_of;
use super::schema::records;
use super::seeds::{Check, for_each_model, for_each_model_and_row};
use super::templates::{applies, filled};
use super::tree::{flow, names, parse, patch, patched, text_of};
use clock::{Duration, Instant};
use fastrand::Rng;
use serde_json::{Value, json};
use std::sync::LazyLock;

static SYNONYMS: LazyLock<Value> = LazyLock::new(|| parse(include_str!("synonyms.yaml")));

/// The number of synonyms that each model gets, one at a time.
const SYNONYMS_PER_MODEL: usize = 2;

/// The number of defaults that each model states.
const DEFAULTS_PER_MODEL: usize = 20;

/// Steps that all compute for 3 ms.
const SAME_STEPS: [&str; 8] = [
    "{repeat: {times: 1, steps: [compute: 3ms]}}",
    "{parallel: [[compute: 3ms]]}",
    "{try: [compute: 3ms], timeout: 1h}",
    "{hold: ample, steps: [compute: 3ms]}",
    "{cache: {hit_ratio: 0, miss: [compute: 3ms]}}",
    "{choose: [{weight: 1, steps: [compute: 3ms]}, {weight: 2, steps: [compute: 3ms]}]}",
    "{if: three, above: 2, then: [compute: 3ms]}",
    "{compute: 1ms, per: three}",
];

/// Events of one instant may happen in any order, and each way may choose another. This keeps requests apart.
const JITTER: &str = "{at: 0s, latency: {add: {uniform: {low: 1ns, high: 50us}}}}";

/// Work on shared cores ends at a whole nanosecond, and these errors add up along a chain of requests.
const MAX_ROUNDING_ERROR: Duration = Duration::from_nanos(20);

/// Compares the deeds that both ways must have in common. `None` if one of the two is no valid model.
fn same(name: &str, ways: &[Value; 2], counts: impl Fn(&Deed) -> bool) -> Check {
    let texts = ways
        .each_ref()
        .map(|way| with_faults(&text_of(way), &[JITTER.into()]));
    let models = [read(&texts[0]).ok()?.model, read(&texts[1]).ok()?.model];
    let [one, other] = models.map(|model| {
        let mut deeds = results(&model, Instant::ZERO + model.run.duration);
        deeds.retain(&counts);
        deeds
    });
    Some(
        match first_difference_beyond(MAX_ROUNDING_ERROR, &one, &other) {
            Some(deed) => Err(format!("{name}: {deed:?}\n{}", side_by_side(&texts))),
            None => Ok(()),
        },
    )
}

/// The first text, and the lines that only the second has.
pub(crate) fn side_by_side([one, other]: &[String; 2]) -> String {
    let own = other
        .lines()
        .filter(|line| one.lines().all(|it| it != *line));
    let own = String::from_iter(own.map(|line| format!("# {line}\n")));
    format!("{one}# The other has:\n{own}")
}

fn is_result_of_client(deed: &Deed) -> bool {
    deed.by.is_none() && matches!(deed.what, What::EndsCall(_))
}

/// A copy in which the target of a workload begins with a step.
pub(crate) fn with_first_step(model: &Value, workload: &str, step: &str) -> Value {
    let mut model = model.clone();
    let target = flow(&model["workloads"][workload]["target"]);
    let (service, endpoint) = target.split_once('.').unwrap();
    let steps = &mut model["services"][service]["endpoints"][endpoint];
    steps.as_array_mut().unwrap().insert(0, parse(step));
    model
}

pub(crate) fn service_of(model: &Value, workload: &str) -> String {
    let target = flow(&model["workloads"][workload]["target"]);
    target.split_once('.').unwrap().0.to_owned()
}

/// A workload whose requests do not depend on the responses.
pub(crate) fn open_workload(model: &Value, rng: &mut Rng) -> Option<String> {
    let mut all = names(&model["workloads"]);
    all.retain(|name| model["workloads"][name].get("closed").is_none());
    rng.choice(all)
}

/// A copy in which a workload has a policy of its own, with these layers around those that it had.
pub(crate) fn with_outer_layers(model: &Value, workload: &str, layers: &str) -> Value {
    let policy = flow(&model["workloads"][workload]["policy"]);
    let inner = model["policies"].get(policy).map_or("[]".into(), flow);
    let own = format!("workloads+: {{{workload}+: {{policy: own}}}}");
    let model = patched(model, &format!("{{{own}, policies+: {{own: {layers}}}}}"));
    patched(&model, &format!("policies+: {{own+: {inner}}}"))
}

#[test]
fn a_remote_read_is_a_call_of_an_endpoint_that_only_reads() {
    for_each_model(|text, rng| {
        let model = parse(text);
        let workload = rng.choice(names(&model["workloads"]))?;
        let store = rng.choice(names(&model["stores"]))?;
        let owner = flow(&model["stores"][&store]["owner"]);
        let reader = service_of(&model, &workload);
        if owner == reader {
            return None;
        }
        // Both ways have a read and an endpoint for it, so that all other steps keep their positions.
        let read = format!("{{read: {store}.t, fresh: true}}");
        let model = [&owner, &reader].iter().fold(model, |model, service| {
            let endpoint = format!("endpoints+: {{only_reads: [{read}]}}");
            patched(
                &model,
                &format!("services+: {{{service}+: {{{endpoint}}}}}"),
            )
        });
        let steps = [read, format!("call: {owner}.only_reads")];
        let ways = steps.map(|step| with_first_step(&model, &workload, &step));
        same("a read", &ways, is_result_of_client)
    });
}

/// With a bucket for each key, it does not matter whether the workload shares the limiter with the others or has a copy.
#[test]
fn a_workload_without_keys_has_a_key_of_its_own() {
    for_each_model(|text, rng| {
        let model = parse(text);
        let workload = rng.choice(names(&model["workloads"]))?;
        let model = with_first_step(&model, &workload, "call: limited.e");
        let keys = rng.choice([2, 5, 1000])?;
        let limit = format!("rate_limit: {{token_bucket: {{rate: 20/s, burst: 2}}, keys: {keys}}}");
        let service = format!("{{external: true, admission: {{{limit}}}, endpoints: {{e: []}}}}");
        let model = patched(
            &model,
            &format!("services+: {{limited: {service}, copy: {service}}}"),
        );
        let ways = ["limited", "copy"].map(|target| {
            let lone = format!("{{target: {target}.e, arrivals: {{poisson: {{rate: 100/s}}}}}}");
            patched(&model, &format!("workloads+: {{without_keys: {lone}}}"))
        });
        same("a workload without keys", &ways, is_result_of_client)
    });
}

#[test]
fn a_timeout_that_does_not_cancel_leaves_the_attempts_inside_it_as_they_are() {
    for_each_model(|text, rng| {
        let model = parse(text);
        // An alert sees the timeouts of callers.
        let workload = open_workload(&model, rng).filter(|_| !text.contains("detect:"))?;
        let time = rng.choice(["503us", "5003us", "50003us"])?;
        let layers = [
            "[]".into(),
            format!("[{{timeout: {time}, cancels: false}}]"),
        ];
        let ways = layers.map(|layers| with_outer_layers(&model, &workload, &layers));
        // What is sent after the timeout belongs to no call of the history, and shows where it arrives.
        same("a timeout", &ways, |deed| {
            !is_result_of_client(deed) && !matches!(deed.what, What::Sends(_))
        })
    });
}

/// The ranking of settings takes the cost of an autoscaler from these metrics.
#[test]
fn an_autoscaler_that_has_settled_costs_what_its_instances_and_nodes_cost() {
    for_each_model(|text, rng| {
        let mut model = parse(text);
        if model.get("zones").is_none() {
            model["zones"] = parse("z0: {}");
        }
        // The other services stay out of the new zone.
        let zones = json!(names(&model["zones"]));
        for service in model["services"].as_object_mut()?.values_mut() {
            patch(service, &parse("reschedule: null"));
            if ["zone", "zones", "external"]
                .iter()
                .all(|key| service.get(key).is_none())
            {
                service["zones"] = zones.clone();
            }
        }
        let (instances, per_node) = (rng.u32(2..9), rng.u32(1..4));
        let changes = format!(
            "run+: {{duration: 300ms, warmup: 200ms}}
zones+: {{own: {{cores: {per_node}}}}}
services+:
  elastic:
    zone: own
    requests: {{cpu: 1}}
    autoscale: {{max: {instances}, utilization: 1%, interval: 10ms, node_startup: 5ms}}
    periodic: {{e: 5ms}}
    endpoints: {{e: [compute: 4ms]}}"
        );
        let text = text_of(&patched(&model, &changes));
        let record = run_of(&text)?;
        let found = [
            "services.elastic.instances.mean",
            "nodes.own-1.added_to_zone",
        ];
        let found = found.map(|name| record.metrics[name].mean.unwrap());
        let stated = [instances, instances.div_ceil(per_node) - 1].map(f64::from);
        let is_same = (0..2).all(|at| (found[at] - stated[at]).abs() < 1e-9);
        Some(
            is_same
                .then_some(())
                .ok_or(format!("an autoscaler: {found:?} for {stated:?}\n{text}")),
        )
    });
}

#[test]
fn cores_that_are_never_short_change_nothing() {
    for_each_model(|text, _| {
        // Where nodes have a size, an autoscaler waits for a node only if they are full.
        if text.contains("node_startup") {
            return None;
        }
        // They also have a scheduler, which places the instances that request something.
        let mut without = parse(text);
        for service in without["services"].as_object_mut()?.values_mut() {
            patch(service, &parse("{requests: null, reschedule_after: null}"));
        }
        for zone in without.get_mut("zones")?.as_object_mut()?.values_mut() {
            *zone = json!({"nodes": zone.get("nodes").unwrap_or(&json!("1"))});
        }
        let mut with = without.clone();
        for zone in with["zones"].as_object_mut()?.values_mut() {
            zone["cores"] = json!("1000");
        }
        same("cores", &[without, with], |_| true)
    });
}

#[test]
fn a_step_around_another_that_adds_nothing_is_that_step() {
    for_each_model_and_row(&SAME_STEPS, |text, rng, steps| {
        let model = parse(text);
        let workload = rng.choice(names(&model["workloads"]))?;
        let pool = format!(
            "{}+: {{pools+: {{ample: {{size: 100000}}}}}}",
            service_of(&model, &workload)
        );
        let changes = format!("{{variables+: {{three: {{start: 3}}}}, services+: {{{pool}}}}}");
        let model = patched(&model, &changes);
        let step = rng.choice(steps)?;
        let ways = [[1, 0], [0, 1]].map(|[plain, other]| {
            let both = format!(
                "{{weight: {plain}, steps: [compute: 3ms]}}, {{weight: {other}, steps: [{step}]}}"
            );
            with_first_step(&model, &workload, &format!("choose: [{both}]"))
        });
        // The inner steps end as a task of their own.
        same(step, &ways, |deed| !matches!(deed.what, What::Serves(_)))
    });
}

#[test]
fn a_default_that_is_stated_changes_nothing() {
    for_each_model(|text, rng| {
        let model = parse(text);
        let records = records(&model);
        // A preset has other defaults, also for the records within its own.
        let presets = Vec::from_iter(records.iter().filter(|it| it.value.get("preset").is_some()));
        let mut defaults = Vec::new();
        for record in &records {
            if presets
                .iter()
                .any(|it| record.pointer.starts_with(&it.pointer))
            {
                continue;
            }
            for (key, schema) in record.keys.as_object()? {
                // So has the health check of a service whose callers are Envoys: it panics at 50 %.
                let service = record.pointer.strip_suffix("/discovery/health_check");
                let preset = service.and_then(|it| model.pointer(&format!("{it}/balancer/preset")));
                if key == "panic_threshold" && preset.is_some_and(|it| it == "envoy") {
                    continue;
                }
                if let (None, Some(default)) = (record.value.get(key), schema.get("default")) {
                    defaults.push((&record.pointer, key, default));
                }
            }
        }
        rng.shuffle(&mut defaults);
        let (mut stated, mut name) = (model.clone(), String::from("the defaults"));
        defaults.truncate(DEFAULTS_PER_MODEL);
        for (pointer, key, default) in &defaults {
            stated.pointer_mut(pointer)?[key] = (*default).clone();
        }
        // Some keys are allowed only beside others.
        let report = read_or_report(&text_of(&stated)).err();
        let errors = report.iter().flat_map(|it| it.diagnostics());
        let errors = Vec::from_iter(errors.map(|it| format!("/{}", it.key().replace('.', "/"))));
        for (pointer, key, _) in defaults {
            let place = format!("{pointer}/{key}");
            if errors.iter().any(|it| *it == place || it == pointer) {
                stated.pointer_mut(pointer)?.as_object_mut()?.remove(key);
            } else {
                name = format!("{name} {place}");
            }
        }
        same(&name, &[model.clone(), stated], |_| true)
    });
}

#[test]
fn synonyms_give_the_same_result() {
    let table = Vec::from_iter(SYNONYMS.as_object().unwrap());
    for_each_model_and_row(&table, |text, rng, synonyms| {
        let model = parse(text);
        let mut records = records(&model);
        let mut synonyms = synonyms.to_vec();
        rng.shuffle(&mut synonyms);
        rng.shuffle(&mut records);
        let comparisons = synonyms.into_iter().filter_map(|(name, template)| {
            let mut places = records.iter().filter(|it| template["record"] == it.name);
            let record = places.find(|it| applies(template, it))?;
            let template = filled(template, &model, record, &mut |count| rng.usize(..count))?;
            let ways = ["one", "other"].map(|way| {
                let mut model = model.clone();
                for key in ["both", way] {
                    patch(model.pointer_mut(&record.pointer).unwrap(), &template[key]);
                }
                model
            });
            same(name, &ways, |_| true)
        });
        comparisons.take(SYNONYMS_PER_MODEL).reduce(Result::and)
    });
}
