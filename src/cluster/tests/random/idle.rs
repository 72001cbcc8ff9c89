//! What never acts changes nothing: an idle part must leave the time and the outcome of everything that instances and
//! workloads do.

use super::check::read;
use super::history::{first_difference, model_of, results, with_faults};
use super::seeds::for_each_model_and_row;
use clock::Instant;
use model::{Model, Service};

/// The number of idle parts that each model gets, one at a time.
const TRIES: usize = 2;

/// Adds an idle part to a generated model, at a service if it needs one. `None`: the model has such a part already.
type Addition = fn(&str, &Model, &Service) -> Option<String>;

const ADDITIONS: [(&str, Addition); 11] = [
    ("an autoscaler", |text, _, service| {
        let instances = service.instances;
        let limits = format!("min: {instances}, max: {}", instances + 5);
        with_key(
            text,
            service,
            &format!("autoscale: {{{limits}, queue_length: 1000000}}"),
        )
    }),
    ("a concurrency limit", |text, _, service| {
        with_key(
            text,
            service,
            "admission: [concurrency_limit: {fixed: 100000}]",
        )
    }),
    ("a rate limit", |text, _, service| {
        let bucket = "token_bucket: {rate: 100000/s, burst: 100000}";
        with_key(
            text,
            service,
            &format!("admission: [rate_limit: {{{bucket}, max_wait: 1s}}]"),
        )
    }),
    ("a custom admission", |text, _, service| {
        let custom = "custom: {implementation: passes}";
        let head = format!("\n  {}:\n", service.name);
        let (before, after) = text.split_once(&head)?;
        let own = after.lines().take_while(|line| line.starts_with("    "));
        if own
            .into_iter()
            .any(|line| line.starts_with("    admission: ["))
        {
            let after = after.replacen("admission: [", &format!("admission: [{custom}, "), 1);
            return Some(format!("{before}{head}{after}"));
        }
        with_key(text, service, &format!("admission: [{custom}]"))
    }),
    ("a custom layer", |text, _, _| {
        with_layer(text, "{custom: {implementation: passes}}")
    }),
    ("a deadline", |text, _, _| {
        with_layer(text, "{deadline: 1h}")
    }),
    ("a timeout", |text, _, _| with_layer(text, "{timeout: 1h}")),
    (
        "a config change",
        |text, model, Service { name, workers, .. }| {
            let set = format!("services.{name}.workers: {workers}, policies.idle: [timeout: 2h]");
            let text = format!("{text}config: {{pushes: [{{at: 70301us, set: {{{set}}}}}]}}\n");
            // It would undo what a `config` fault has set.
            (model.config.is_none())
                .then(|| text.replacen("\npolicies:\n", "\npolicies:\n  idle: [timeout: 1h]\n", 1))
        },
    ),
    ("a late deployment", |text, model, Service { name, .. }| {
        let strategies = ["blue_green", "all_at_once", "{rolling: {max_surge: 100%}}"];
        let strategy = strategies[model.run.seed as usize % strategies.len()];
        let keys = format!("at: 1h, strategy: {strategy}, change: {{slow: 2}}");
        Some(format!(
            "{text}deployments: [{{service: {name}, {keys}}}]\n"
        ))
    }),
    ("a late stop", |text, model, Service { name, .. }| {
        let fault = format!("{{at: 1h, stop: {{service: {name}, replace: true}}}}");
        // The model's own faults draw their times and their shares of instances by their numbers.
        let mut parts = (model.faults.iter()).filter_map(|it| it.kind.place()?.part());
        (!text.contains("mtbf") && parts.all(|it| it.share.is_none()))
            .then(|| with_faults(text, &[fault]))
    }),
    ("more time", |text, model, _| {
        let duration = format!("duration: {}", model.run.duration);
        Some(text.replacen(&duration, "duration: 1m", 1))
    }),
];

fn with_key(text: &str, service: &Service, key: &str) -> Option<String> {
    let head = format!("\n  {}:\n", service.name);
    (text.contains(&head)).then(|| text.replacen(&head, &format!("{head}    {key}\n"), 1))
}

/// Puts a layer around each policy.
fn with_layer(text: &str, layer: &str) -> Option<String> {
    let heads = (0..5).map(|policy| format!("\n  p{policy}: ["));
    let add = |text: String, head: String| text.replacen(&head, &format!("{head}{layer}, "), 1);
    (text.contains("\npolicies:\n")).then(|| heads.fold(text.to_owned(), add))
}

#[test]
fn something_idle_changes_nothing() {
    for_each_model_and_row(&ADDITIONS, |text, rng, additions| {
        let model = model_of(text);
        let end = Instant::ZERO + model.run.duration;
        let without = results(&model, end);
        let mut additions = additions.to_vec();
        rng.shuffle(&mut additions);
        let valid = additions.into_iter().filter_map(|(name, add)| {
            let text = add(text, &model, rng.choice(&model.services)?)?;
            Some((name, read(&text).ok()?.model, text))
        });
        let mut checks = valid.take(TRIES).map(|(name, model, text)| {
            match first_difference(&without, &results(&model, end)) {
                Some(deed) => Err(format!("{name} shows {deed:?}\n{text}")),
                None => Ok(()),
            }
        });
        let first = checks.next()?;
        Some(checks.fold(first, Result::and))
    });
}

/// The only instance of `s` has left its lost node, and finds no other.
#[test]
fn the_spare_slots_of_one_service_do_not_age_the_cache_of_another() {
    let [without, with] = ["", "autoscale: {min: 1, max: 6, queue_length: 1000000},"].map(|key| {
        let model = model_of(&format!(
            "run: {{duration: 1s, seed: 1}}
services:
  a: {{{key} endpoints: {{e: []}}}}
  b: {{endpoints: {{e: [cache: {{keys: {{count: 20}}, starts: aged, ttl: 500ms, miss: [wait: 1ms]}}]}}}}
workloads: {{w: {{target: b.e, arrivals: {{poisson: {{rate: 200/s}}}}}}}}"
        ));
        results(&model, Instant::ZERO + model.run.duration)
    });
    assert_eq!(without, with);
}

#[test]
fn callers_leave_out_an_instance_without_a_node_with_or_without_an_autoscaler() {
    let [without, with] = ["", "autoscale: {min: 1, max: 6, queue_length: 1000000},"].map(|key| {
        let model = model_of(&format!(
            "run: {{duration: 1s, seed: 1}}
zones: {{z: {{nodes: 1, cores: 4}}}}
services: {{s: {{{key} reschedule_after: 100ms, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, batch: {{size: 1, at: 500ms}}}}}}
faults: [{{at: 100ms, crash: {{node: z-1, mode: blackhole}}}}]"
        ));
        results(&model, Instant::ZERO + model.run.duration)
    });
    assert_eq!(without, with);
}
