//! Recipes that add a layer to the policy of calls, or change how one works.
//!
//! Users are independent of each other, so their policy gets no layer with shared state, and none that responds in the system's place.

use super::owner::Calls;
use super::site::{Site, edit};
use super::usual_ms;
use crate::catalogue::yaml;
use crate::cure::amount::Amount;
use crate::cure::change::{Caveat, Edit, Fact, Lever, Prior};
use itertools::Itertools;
use model::{Dimension, Set, word};
use serde_json::Value;

/// Timeouts, as multiples of the usual time of a call. The first never fires without a fault.
const TIMEOUTS: [f64; 5] = [40.0, 20.0, 10.0, 5.0, 3.0];
const BACKOFFS_MS: [f64; 3] = [100.0, 500.0, 2e3];
/// Those of a retry that waits for a fault to end.
const PATIENT_ATTEMPTS: u32 = 5;
const LONGEST_BACKOFF_MS: f64 = 10e3;
const BY_CHANCE: Caveat = Caveat::Assumes("a slow call is quick when it is repeated");

fn layer<'v>(site: &'v Site<'_>, key: &str) -> Option<&'v Value> {
    site.value
        .as_array()?
        .iter()
        .find(|layer| word(layer) == Some(key))
}

/// The set that adds a layer to a policy, where the software of the calls has it.
fn insertion(site: &Site<'_>, key: &str, value: &str, has_retry: bool) -> Set {
    let is_outer =
        |layer: &&Value| matches!(word(layer), Some("fallback" | "deadline" | "timeout"));
    let outer = site
        .value
        .as_array()
        .into_iter()
        .flatten()
        .take_while(is_outer);
    let place = match key {
        "timeout" if site.software().detaches => {
            let mut layers = site.value.as_array().into_iter().flatten();
            let bulkhead = layers.position(|layer| word(layer) == Some("bulkhead"));
            let place = bulkhead.map_or("new".to_owned(), |at| format!("before_{at}"));
            return site.set(&place, format!("{{timeout: {value}, cancels: false}}"));
        }
        _ if !site.software().limits_all_attempts => return site.set(key, value),
        "timeout" if has_retry => "new".to_owned(),
        "timeout" | "retry" | "hedge" => format!("before_{}", outer.count()),
        _ => return site.set(key, value),
    };
    site.set(&place, format!("{{{key}: {value}}}"))
}

/// Adds layers to the policy, or gives the calls a new one. It has no sets if the first layer is there already.
fn add(site: &Site<'_>, calls: &Calls, what: &str, layers: &[(&str, &str)]) -> Edit {
    const REPEATS: [&str; 2] = ["retry", "hedge"];
    let (first, has) = (layers[0].0, |key: &str| layer(site, key).is_some());
    let is_rival = site.software().limits_all_attempts
        && REPEATS.contains(&first)
        && REPEATS.into_iter().any(has);
    let sets = if has(first) || is_rival {
        Vec::new()
    } else if calls.bare.is_empty() {
        let has_retry = first == "retry" || has("retry");
        layers
            .iter()
            .map(|(key, value)| insertion(site, key, value, has_retry))
            .collect()
    } else {
        let list = layers
            .iter()
            .map(|(key, value)| format!("{{{key}: {value}}}"))
            .join(", ");
        let name = site.owner.path.trim_start_matches("policies.");
        let uses = calls
            .bare
            .iter()
            .map(|call| Set::new(format!("{call}.policy"), name));
        [Set::new(&site.owner.path, format!("[{list}]"))]
            .into_iter()
            .chain(uses)
            .collect()
    };
    edit(format!("add {what} to"), "", sets)
}

/// A lever that adds one layer to the calls of services. Each rung has its words, and the value of the layer.
fn adding(site: &Site<'_>, calls: &Calls, key: &str, rungs: &[[String; 2]]) -> Option<Lever> {
    let rung = |[what, value]: &[String; 2]| add(site, calls, what, &[(key, value)]);
    (!calls.is_of_users).then(|| site.lever(rungs.iter().map(rung)))
}

/// Round multiples of the usual time of the calls.
fn times<const N: usize>(site: &Site<'_>, calls: &Calls, factors: [f64; N]) -> [String; N] {
    let usual = Amount::time(usual_ms(site.model, calls.targets.iter().copied()));
    factors.map(|factor| usual.times(factor).to_string())
}

pub(super) fn timeout(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = times(site, calls, TIMEOUTS).map(|time| [format!("a {time} timeout"), time]);
    adding(site, calls, site.software().time_limit, &rungs)
        .filter(|_| layer(site, "deadline").or(layer(site, "timeout")).is_none())
}

pub(super) fn deadline(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let (index, timeout) = site
        .value
        .as_array()?
        .iter()
        .find_position(|layer| word(layer) == Some("timeout"))?;
    let written = site.loaded.sources.json(&site.owner.path)?;
    let set = site.set(
        &index.to_string(),
        format!("{{deadline: {}}}", yaml(&timeout["timeout"])),
    );
    (calls.bare.is_empty() && written[index] == *timeout)
        .then(|| site.switch("pass the timeout of", "on as a deadline", [set]))
}

/// A retry with these further keys, as the software of the calls has it.
fn retry_layer(site: &Site<'_>, attempts: u32, keys: &str) -> String {
    match site.software() {
        known if known.is_known() => {
            format!("{{preset: {}, attempts: {attempts}{keys}}}", known.preset)
        }
        _ => format!("{{attempts: {attempts}{keys}}}"),
    }
}

/// The keys of a backoff that grows from a first pause. `jitter` is taken unless the software has its own.
fn backoff_keys(site: &Site<'_>, first_ms: f64, jitter: &str) -> Vec<(&'static str, String)> {
    let (software, first) = (site.software(), Amount::time(first_ms));
    if software.has_fixed_jitter {
        let max = first.times(10.0);
        return vec![(
            "backoff",
            format!("{{exponential: {{initial: {first}, max: {max}}}}}"),
        )];
    }
    let jitter = software.jitter.unwrap_or(jitter);
    vec![
        ("backoff", format!("{{exponential: {{initial: {first}}}}}")),
        ("jitter", jitter.to_owned()),
    ]
}

pub(super) fn retry(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let software = site.software();
    // Known software has its default budget, or none.
    let modest = (!software.is_known()).then_some(("20 % budget", software.budget.1));
    let larger = software.larger_budget;
    let rungs = [(2, modest), (3, modest), (3, larger), (5, larger)].map(|(attempts, budget)| {
        let (words, budget) = budget.map_or_else(Default::default, |(words, value)| {
            (format!(", {words}"), format!(", budget: {value}"))
        });
        let retry = retry_layer(site, attempts, &format!("{}{budget}", software.retry));
        let what = format!("a retry ({attempts} attempts{words})");
        Edit {
            reach: attempts.into(),
            ..add(site, calls, &what, &[("retry", &retry)])
        }
    });
    let mut lever = site.lever(rungs);
    lever.caveats.extend(
        calls
            .is_of_users
            .then(|| Caveat::Unknown(Fact::OwnClients, Vec::new())),
    );
    Some(site.repeating(&calls.targets, lever))
}

pub(super) fn retry_with_timeout(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let retry = retry_layer(site, 3, site.software().retry);
    let rungs = times(site, calls, TIMEOUTS).map(|time| {
        let layers = [("retry", &*retry), ("timeout", &time)];
        add(
            site,
            calls,
            &format!("a retry (3 attempts of {time} each)"),
            &layers,
        )
    });
    (!calls.is_of_users).then(|| site.repeating(&calls.targets, site.lever(rungs).but(BY_CHANCE)))
}

pub(super) fn retry_with_backoff(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = BACKOFFS_MS.map(|first| {
        let mut keys = backoff_keys(site, first, "equal");
        keys.push(("retry_on", site.software().failures.to_owned()));
        let keys = keys
            .iter()
            .map(|(key, value)| format!(", {key}: {value}"))
            .join("");
        let (retry, first) = (
            retry_layer(site, PATIENT_ATTEMPTS, &keys),
            Amount::time(first),
        );
        [
            format!("a retry ({PATIENT_ATTEMPTS} attempts, backoff from {first})"),
            retry,
        ]
    });
    let mut lever = adding(site, calls, "retry", &rungs)?;
    for edit in &mut lever.rungs {
        edit.reach = PATIENT_ATTEMPTS.into();
    }
    Some(site.repeating(&calls.targets, lever))
}

pub(super) fn retry_budget(site: &Site<'_>) -> Option<Lever> {
    let (words, budget) = site.software().budget;
    let lever = site.switch(
        "give the retry of",
        words,
        [site.set("retry.budget", budget)],
    );
    let today = &layer(site, "retry")?["retry"]["budget"];
    // Envoy's `max_retries` is a fixed number, and no share of the calls.
    (!today.is_object() || today["envoy"]["share"] == "0%").then_some(lever)
}

pub(super) fn backoff(site: &Site<'_>) -> Option<Lever> {
    let rungs = BACKOFFS_MS
        .into_iter()
        .chain([LONGEST_BACKOFF_MS])
        .map(|first| {
            let keys = backoff_keys(site, first, "full").into_iter();
            let sets = keys.map(|(key, value)| site.set(&format!("retry.{key}"), value));
            let first = Amount::time(first);
            edit(
                "give the retry of",
                format!("an exponential backoff from {first} with jitter"),
                sets,
            )
        });
    layer(site, "retry").map(|_| site.lever(rungs))
}

pub(super) fn hedge(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = times(site, calls, [10.0, 5.0, 3.0, 1.5]).map(|time| {
        [
            format!("a hedge after {time}"),
            format!("{{delay: {time}{}}}", site.software().hedge),
        ]
    });
    let lever = adding(site, calls, "hedge", &rungs)?;
    site.reading(&calls.targets, lever.but(BY_CHANCE))
}

pub(super) fn breaker(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = ["5s", "15s"].map(|time| {
        let breaker = format!(
            "{{{}, minimum_calls: 20, open_for: {time}}}",
            site.software().breaker
        );
        let what = format!("a circuit breaker (20 calls, open for {time})");
        [what, breaker]
    });
    adding(site, calls, "circuit_breaker", &rungs)
}

pub(super) fn bulkhead(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = [100, 50, 20, 10, 4, 2].map(|size| {
        let bulkhead = format!("{{max_concurrent: {size}}}");
        [format!("a bulkhead of {size} calls"), bulkhead]
    });
    adding(site, calls, "bulkhead", &rungs)
}

/// Keeps callers below the rate limit of their callee.
pub(super) fn pacing(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let mut limits = site
        .owner
        .places
        .iter()
        .cartesian_product(["token_bucket", "gcra"]);
    let admitted = limits.find_map(|(name, kind)| {
        site.loaded
            .sources
            .json(&format!("services.{name}.admission.rate_limit.{kind}.rate"))
    });
    let offered = site
        .model
        .workloads
        .iter()
        .filter_map(|workload| workload.source.rate())
        .sum::<f64>();
    let limit = admitted
        .as_ref()
        .and_then(Amount::read)
        .unwrap_or(Amount::Of(Dimension::Rate, offered.max(1.0)));
    let rungs = [1.0, 0.5, 0.25, 0.1].map(|share| {
        let rate = limit.times(share);
        let limiter = format!("{{gcra: {{rate: {rate}}}, max_wait: 10s}}");
        [format!("a rate limit of {rate} per caller"), limiter]
    });
    Some(Lever {
        prior: Prior::Remote,
        ..adding(site, calls, "rate_limit", &rungs)?
    })
}

pub(super) fn fallback(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rung = ["a fallback", "{}"].map(str::to_owned);
    let lever = adding(site, calls, "fallback", &[rung])?;
    site.reading(&calls.targets, lever.but(Caveat::Hides))
}

/// A fallback does nothing against a slow callee until a timeout ends the wait.
pub(super) fn fail_fast(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let limit = site.software().time_limit;
    let rungs = times(site, calls, TIMEOUTS).map(|time| {
        let what = format!("a fallback after {time}");
        if layer(site, limit).is_none() {
            return add(site, calls, &what, &[("fallback", "{}"), (limit, &time)]);
        }
        let mut edit = add(site, calls, &what, &[("fallback", "{}")]);
        edit.sets.push(site.set(limit, time));
        edit
    });
    fallback(site, calls)
        .filter(|plain| !plain.rungs.is_empty())
        .map(|plain| Lever {
            caveats: plain.caveats,
            ..site.lever(rungs)
        })
}
