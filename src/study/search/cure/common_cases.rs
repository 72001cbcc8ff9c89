//! What a change does without faults, in a surge, under the common faults, under harder ones, and with slower work.

use super::amount::{Amount, with_times};
use super::changes::{is_minor, values_within};
use crate::StudyError;
use crate::measure::wanted::Wanted;
use crate::search::catalogue::{Entry, Level, Stage, Way, surging, yaml};
use crate::trials::bench::Bench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::evaluate::fill;
use crate::trials::incident::MAX_EVENTS_OF_A_SMALL_RUN;
use crate::trials::quantity::number;
use crate::trials::regression::{Regression, Rules, regressions};
use crate::trials::times::Times;
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::{Loaded, Model, Place, Set};
use std::collections::BTreeMap;
use std::fmt;

/// A real processor drifts by so much within an hour.
const SLOWER: f64 = 1.2;
/// The faults at so many of the services that a change concerns are tried.
const SERVICES: usize = 2;

/// The change with which all work takes a fifth longer.
pub(crate) fn slower(loaded: &Loaded) -> Set {
    let today = loaded.sources.value("run.work").and_then(|it| number(&it));
    Set::new("run.work", (SLOWER * today.unwrap_or(1.0)).to_string())
}

/// The first way of doubling the model's own faults under which a run with these sets no longer `passes`.
pub(crate) fn harder_fault(
    bench: &Bench<'_>,
    sets: &[Set],
    passes: impl Fn(&Variant<'_>) -> bool,
) -> Result<Option<&'static str>, StudyError> {
    let faults = bench
        .loaded(sets)
        .and_then(|changed| changed.sources.json("faults"))
        .unwrap_or_default();
    for (words, keys) in [
        ("the fault lasts twice as long", &["for", "mttr"][..]),
        ("the fault is twice as heavy", &["factor", "ratio", "add"]),
    ] {
        let doubled = values_within(&faults, "faults")
            .into_iter()
            .filter_map(|(path, value)| {
                let key = path
                    .rsplit('.')
                    .next()
                    .filter(|key| keys.contains(key) && !path.contains(".set."))?;
                let new = match (key, Amount::read(value)) {
                    ("ratio", Some(share)) => {
                        Amount::Share((2.0 * share.value()).min(1.0)).to_string()
                    }
                    ("factor", Some(factor)) => (2.0 * factor.value()).to_string(),
                    _ => yaml(&with_times(value, 2.0)),
                };
                (new != yaml(value)).then(|| Set::new(&path, new))
            });
        let mut harder = Conditions::of(doubled.collect());
        let model = bench.model(&[sets, &harder.scenario].concat());
        let Some(model) = model.filter(|_| !harder.scenario.is_empty()) else {
            continue;
        };
        harder.times = Times::outlasting_faults(&model);
        let bench = bench.measuring(Wanted::USERS.with_cascade(true));
        if !passes(&bench.test_model(model, &harder, Effort::ONCE)?.variant) {
            return Ok(Some(words));
        }
    }
    Ok(None)
}

/// A case in which users lose more with a change than without it.
pub(crate) struct SideEffect {
    pub(crate) fault: Option<String>,
    pub(super) regression: Regression,
}

impl fmt::Display for SideEffect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.fault {
            Some(fault) => write!(f, "with only `{fault}`, {}", self.regression),
            None => write!(f, "without any fault, {}", self.regression),
        }
    }
}

/// The common cases of one model, and what has been measured in them.
pub(crate) struct CommonCases<'a> {
    bench: &'a Bench<'a>,
    today: &'a Loaded,
    stage: Stage,
    /// By the label of the fault, and the sets. `None` if the model is not valid, or its run explodes.
    runs: BTreeMap<(Option<String>, Vec<String>), Option<Variant<'a>>>,
}

impl<'a> CommonCases<'a> {
    pub(crate) fn new(bench: &'a Bench<'a>, today: &'a Loaded) -> Self {
        let (stage, runs) = (Stage::of(today, Level::Mean), BTreeMap::new());
        Self {
            bench,
            today,
            stage,
            runs,
        }
    }

    /// The case that suffers most from these sets, if any does. They act at these services.
    pub(crate) fn worst(
        &mut self,
        sets: &[Set],
        services: &[String],
    ) -> Result<Option<SideEffect>, StudyError> {
        let (model, bench) = (&self.today.model, self.bench);
        let surges = Some(surging(model)).filter(|it| !it.is_empty());
        let mut entries = vec![None];
        entries.extend(surges.map(|all| Some(Entry::surge(model, &all, 2.0))));
        let own = services
            .iter()
            .filter_map(|name| model.services.iter().position(|it| it.name == *name));
        for at in own.unique().take(SERVICES) {
            entries.push(Some(Entry::at(model, Place::Service(at), Way::Slow(5.0))));
            let lost = (model.services[at].instances > 1)
                .then(|| Entry::at(model, Place::Instance(at, 0), Way::Silent));
            entries.extend(lost.map(Some));
        }
        let keys = |entry: &Option<Entry>| {
            let label = entry.as_ref().map(Entry::label);
            [&[], sets].map(|own| (label.clone(), own.iter().map(Set::to_string).collect()))
        };
        let keys = Vec::from_iter(entries.iter().map(keys));
        let (stage, bench) = (
            &self.stage,
            bench
                .capped(MAX_EVENTS_OF_A_SMALL_RUN)
                .measuring(Wanted::USERS),
        );
        fill(
            &mut self.runs,
            keys.as_flattened(),
            bench.progress,
            |(label, own)| {
                let entry = entries
                    .iter()
                    .flatten()
                    .find(|entry| Some(entry.label()) == *label);
                let conditions = stage.passing(entry, stage.onset, stage.brief(model, entry));
                let choice = if own.is_empty() { &[] } else { sets };
                let outcome = bench.test(choice, &conditions, Effort::ONCE)?;
                Ok(outcome
                    .map(|outcome| outcome.variant)
                    .filter(Variant::is_finished))
            },
        )?;
        let mut all = Vec::new();
        for (entry, [old, new]) in entries.iter().zip(&keys) {
            let (Some(old), Some(new)) = (&self.runs[old], &self.runs[new]) else {
                continue;
            };
            let found = match entry {
                None => regressions(old, new, Rules::WITHOUT_FAULTS),
                Some(_) => regressions(old, new, Rules::OTHER_FAULTS),
            };
            let found = found
                .into_iter()
                .filter(|worse| !worse.is_offset && !is_shed(&new.model, &worse.subject));
            all.extend(found.map(|regression| SideEffect {
                fault: entry.as_ref().map(Entry::label),
                regression,
            }));
        }
        let size = |worse: &SideEffect| {
            (
                worse.fault.is_none(),
                (worse.regression.after - worse.regression.before).to_bits(),
            )
        };
        Ok(all.into_iter().max_by_key(size))
    }
}

/// Whether the requests of a workload are refused on purpose, so that others get through.
fn is_shed(model: &Model, workload: &str) -> bool {
    let Some((id, own)) = model
        .workloads
        .iter()
        .find_position(|own| own.name == workload)
    else {
        return false;
    };
    let mut rules = (0..model.services.len())
        .filter_map(|service| model.service_options(service).refuse.as_ref());
    model
        .workloads
        .iter()
        .any(|other| other.priority < own.priority)
        || is_minor(model, id) && rules.any(|rule| rule.workloads.contains(&id))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Progress;
    use model::Template;
    use policy::custom::Registry;

    /// No bot reaches `site`, so a rule that refuses them there changes nothing, also while `site` is too slow for people.
    #[test]
    fn runs_with_and_without_a_change_are_of_the_same_workloads() {
        let text = "
run: {duration: 10s}
slo: {availability: 99%, workloads: {bots: {availability: none}}}
policies: {p: [timeout: 1s]}
services:
  site: {workers: 4, endpoints: {get: [compute: 300ms]}}
  other: {endpoints: {get: []}}
workloads:
  people: {target: site.get, policy: p, arrivals: {deterministic: {rate: 5/s}}}
  bots: {target: other.get, arrivals: {deterministic: {rate: 5/s}}}
";
        let template =
            Template::of_text(text.to_owned(), "m.yaml".as_ref(), &Registry::new()).unwrap();
        let (loaded, progress) = (template.loaded(&[]).unwrap(), Progress::new());
        let bench = Bench::new(&template, &[], None, &progress);
        let mut cases = CommonCases::new(&bench, &loaded);
        let mut is_worse = |path, value| {
            let worst = cases.worst(&[Set::new(path, value)], &["site".to_owned()]);
            worst.unwrap().is_some()
        };
        assert!(!is_worse("services.site.refuse", "{workloads: [bots]}"));
        assert!(is_worse("services.site.refuse", "{workloads: [people]}"));
    }
}
