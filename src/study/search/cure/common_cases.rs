//! What a change does without faults, in a surge, under the common faults, under harder ones, and with slower work.

use super::amount::{Amount, with_times};
use super::changes::{is_minor, values_within};
use crate::StudyError;
use crate::measure::wanted::Wanted;
use crate::search::catalogue::{Entry, Level, Stage, Way, surging, yaml};
use crate::trials::baseline::{
    Regression, TOLERANCE_UNDER_OTHER_FAULTS, regressions, regressions_without_faults,
};
use crate::trials::bench::Bench;
use crate::trials::evaluate::fill;
use crate::trials::quantity::number;
use crate::trials::variant::Variant;
use clock::Instant;
use itertools::Itertools;
use model::internal::fault_events;
use model::{Loaded, Model, Place, Set};
use std::fmt;

use std::collections::BTreeMap;

/// A real processor drifts by so much within an hour.
const SLOWER: f64 = 1.2;
/// A run with longer faults lasts at least so many times as long as it takes them to end.
const AFTERMATH: f64 = 1.3;
/// The faults at so many of the services that a change concerns are tried.
const SERVICES: usize = 2;
/// A case has a few thousand requests. With more events than this it has exploded, as a loop of messages does, and tells nothing.
const MAX_EVENTS: u64 = 3_000_000;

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
        let all = Vec::from_iter(sets.iter().cloned().chain(doubled));
        let Some(mut model) = bench.model(&all).filter(|_| all.len() > sets.len()) else {
            continue;
        };
        // The run must still show whether the system recovers.
        let ends = fault_events(&model).filter_map(|(_, event)| event.end);
        let needed = ends
            .map(|end| end.since(Instant::ZERO).mul_f64(AFTERMATH))
            .max();
        model.run.duration = needed
            .unwrap_or_default()
            .clamp(model.run.duration, model.run.duration.mul_f64(2.0));
        let mut variant = bench.variant_of(model, 0, Wanted::USERS.with_cascade(true))?;
        bench.run([&mut variant], 1, None)?;
        if !passes(&variant) {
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
    runs: BTreeMap<Vec<(String, String)>, Option<Variant<'a>>>,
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
            let staged = self
                .stage
                .passing(
                    entry.as_ref(),
                    self.stage.onset,
                    self.stage.brief(model, entry.as_ref()),
                )
                .sets();
            [&[][..], sets].map(|own| {
                Vec::from_iter(
                    own.iter()
                        .chain(&staged)
                        .map(|it| (it.path.clone(), it.value.clone())),
                )
            })
        };
        let keys = Vec::from_iter(entries.iter().map(keys));
        fill(&mut self.runs, keys.as_flattened(), bench.progress, |key| {
            measure(
                bench,
                &Vec::from_iter(key.iter().map(|(path, value)| Set::new(path, value))),
            )
        })?;
        let mut all = Vec::new();
        for (entry, [old, new]) in entries.iter().zip(&keys) {
            let (Some(old), Some(new)) = (&self.runs[old], &self.runs[new]) else {
                continue;
            };
            let found = match entry {
                None => regressions_without_faults(old, new),
                Some(_) => regressions(old, new, TOLERANCE_UNDER_OTHER_FAULTS),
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

/// `None` if the model is not valid, or its run explodes.
fn measure<'a>(bench: &Bench<'a>, sets: &[Set]) -> Result<Option<Variant<'a>>, StudyError> {
    let Some(model) = bench.model(sets) else {
        return Ok(None);
    };
    let mut variant = bench
        .capped(MAX_EVENTS)
        .variant_of(model, 0, Wanted::USERS)?;
    bench.run([&mut variant], 1, None)?;
    Ok(Some(variant).filter(Variant::is_finished))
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
