//! Recipes that add a layer to the policy of calls, or change how one works.
//!
//! Users are independent of each other, so their policy gets no layer with shared state, and none that responds in the system's place.

use super::keys::word;
use super::owner::Calls;
use super::site::{Site, edit};
use super::usual_ms;
use crate::search::catalogue::yaml;
use crate::search::cure::amount::Amount;
use crate::search::cure::change::{Caveat, Edit, Fact, Lever};
use itertools::Itertools;
use model::{Dimension, Set};
use serde_json::Value;

/// Timeouts, as multiples of the usual time of a call. The first never fires without a fault.
const TIMEOUTS: [f64; 5] = [40.0, 20.0, 10.0, 5.0, 3.0];
const BUDGET: &str = "{ratio: 20%, min_per_second: 2}";
const ANY_FAILURE: &str = "[timeout, unavailable, error, aborted, conflict, rejected]";
const BACKOFFS: [&str; 3] = ["100ms", "500ms", "2s"];
const BY_CHANCE: Caveat = Caveat::Assumes("a slow call is quick when it is repeated");

fn layer<'v>(site: &'v Site<'_>, key: &str) -> Option<&'v Value> {
    site.value
        .as_array()?
        .iter()
        .find(|layer| word(layer) == Some(key))
}

/// Adds layers to the policy, or gives the calls a new one. It has no sets if the first layer is there already.
fn add(site: &Site<'_>, calls: &Calls, what: &str, layers: &[(&str, &str)]) -> Edit {
    let sets = if layer(site, layers[0].0).is_some() {
        Vec::new()
    } else if calls.bare.is_empty() {
        layers
            .iter()
            .map(|(key, value)| site.set(key, value))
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
    adding(site, calls, "timeout", &rungs).filter(|_| layer(site, "deadline").is_none())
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

pub(super) fn retry(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = [(2, true), (3, true), (3, false), (5, false)].map(|(attempts, has_budget)| {
        let (budget, words) = if has_budget {
            (format!(", budget: {BUDGET}"), ", 20 % budget")
        } else {
            Default::default()
        };
        let retry = format!("{{attempts: {attempts}, another: true{budget}}}");
        add(
            site,
            calls,
            &format!("a retry ({attempts} attempts{words})"),
            &[("retry", &retry)],
        )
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
    let rungs = times(site, calls, TIMEOUTS).map(|time| {
        let layers = [
            ("retry", "{attempts: 3, another: true}"),
            ("timeout", &time),
        ];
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
    let rungs = BACKOFFS.map(|first| {
        let retry = format!("{{attempts: 5, backoff: {{exponential: {{initial: {first}}}}}, jitter: equal, retry_on: {ANY_FAILURE}}}");
        [format!("a retry (5 attempts, backoff from {first})"), retry]
    });
    Some(site.repeating(&calls.targets, adding(site, calls, "retry", &rungs)?))
}

pub(super) fn retry_any_failure(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let lever = site.switch(
        "let",
        "retry every kind of failure",
        [site.set("retry.retry_on", ANY_FAILURE)],
    );
    layer(site, "retry").map(|_| site.repeating(&calls.targets, lever))
}

pub(super) fn retry_budget(site: &Site<'_>) -> Option<Lever> {
    let lever = site.switch(
        "give the retry of",
        "a budget of 20 %",
        [site.set("retry.budget", BUDGET)],
    );
    (!layer(site, "retry")?["retry"]["budget"].is_object()).then_some(lever)
}

pub(super) fn backoff(site: &Site<'_>) -> Option<Lever> {
    let rungs = BACKOFFS.into_iter().chain(["10s"]).map(|first| {
        let sets = [
            site.set(
                "retry.backoff",
                format!("{{exponential: {{initial: {first}}}}}"),
            ),
            site.set("retry.jitter", "full"),
        ];
        edit(
            "give the retry of",
            format!("an exponential backoff from {first} with jitter"),
            sets,
        )
    });
    layer(site, "retry").map(|_| site.lever(rungs))
}

pub(super) fn no_retry(site: &Site<'_>) -> Option<Lever> {
    let lever = site.switch("turn off the retry of", "", [site.set("retry.attempts", 1)]);
    layer(site, "retry").map(|_| lever.but(Caveat::RemovesProtection))
}

pub(super) fn hedge(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = times(site, calls, [10.0, 5.0, 3.0, 1.5]).map(|time| {
        [
            format!("a hedge after {time}"),
            format!("{{delay: {time}}}"),
        ]
    });
    let lever = adding(site, calls, "hedge", &rungs)?;
    site.reading(&calls.targets, lever.but(BY_CHANCE))
}

pub(super) fn breaker(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rungs = ["5s", "15s"].map(|time| {
        let breaker = format!("{{window: {{count: 20}}, minimum_calls: 20, open_for: {time}}}");
        let what = format!("a circuit breaker (20 calls, open for {time})");
        [what, breaker]
    });
    adding(site, calls, "circuit_breaker", &rungs)
}

pub(super) fn breaker_ignores_errors(site: &Site<'_>) -> Option<Lever> {
    let set = site.set("circuit_breaker.failure_on", "[timeout, unavailable]");
    layer(site, "circuit_breaker").map(|_| {
        site.switch(
            "let the circuit breaker of",
            "count only calls without a response",
            [set],
        )
    })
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
        needs_lead: true,
        ..adding(site, calls, "rate_limit", &rungs)?
    })
}

pub(super) fn fallback(site: &Site<'_>, calls: &Calls) -> Option<Lever> {
    let rung = ["a fallback", "{}"].map(str::to_owned);
    let lever = adding(site, calls, "fallback", &[rung])?;
    site.reading(&calls.targets, lever.but(Caveat::Hides))
}
