//! Other explanations of the traces, for a model that disagrees with them: the same model with other assumed values.

use crate::Agreement;
use crate::measured::Traced;
use model::{Alternatives, Assumption, Loaded, Set, Template};
use study::{Figure, Progress};

/// Each takes as long as the check of the model.
const MAX_RIVALS: usize = 8;
/// That time grows with the services, so all rivals together have at most so many.
const MAX_SERVICES: usize = 160;
/// The keys whose values explain a model that is too slow, and those for one that is too fast; the likely ones first.
const IF_SLOW: [&str; 3] = ["workers", "threading", "cores"];
/// Fewer cores are no rival: they make any model slower, and then promise a collapse that no trace shows.
const IF_FAST: [&str; 2] = ["threading", "workers"];

/// Another value for an assumption, which stays one with its range.
pub(super) struct Rival(Assumption, String);

impl Rival {
    /// The first one that agrees with the traces, with its figures. `own` is how the model itself does.
    pub(super) fn find(
        template: &Template,
        loaded: &Loaded,
        traced: &[Traced],
        own: &Agreement,
        progress: &Progress,
    ) -> Option<(Self, Agreement)> {
        let off = own.figures.iter().filter(|figure| !figure.agrees());
        let latencies = off
            .filter(|figure| Figure::of_metric(&figure.known.metric) != Some(Figure::Availability));
        let errors = Vec::from_iter(latencies.filter_map(|figure| figure.error()));
        let is_fast = !errors.is_empty() && errors.iter().all(|error| *error < 0.0);
        let if_it_agrees = |rival: Self| {
            let model = template.assuming(&[Set::new(rival.0.first_path(), &rival.1)])?;
            let found = Agreement::of(model, traced, progress).ok()?;
            // A figure that can no longer be judged has not come to agree.
            let agrees = found.disagreeing() == 0 && found.figures.len() >= own.figures.len();
            agrees.then_some((rival, found))
        };
        let all = all(loaded.sources.assumptions(), is_fast).into_iter();
        let mut tried = all
            .take(MAX_RIVALS.min(MAX_SERVICES / loaded.model.services.len().max(1)))
            .take_while(|_| !progress.is_stopped());
        tried
            .find_map(if_it_agrees)
            .filter(|_| !progress.is_stopped())
    }

    /// What it changes in the model.
    pub(super) fn sets(&self) -> [Set; 1] {
        let Self(one, value) = self;
        let range = match &one.range {
            Alternatives::Between(low, high) => format!("between: [{low}, {high}]"),
            Alternatives::Or(all) => {
                let others = all.iter().chain([&one.assumed]).filter(|it| *it != value);
                format!("or: [{}]", Vec::from_iter(others.cloned()).join(", "))
            }
        };
        let see = String::from_iter(one.see.iter().map(|see| format!(", see: {see:?}")));
        [Set::new(
            one.first_path(),
            format!("{{assumed: {value}, {range}{see}}}"),
        )]
    }

    /// Such as `services.web.workers=1000 instead of 4`.
    pub(super) fn described(&self) -> String {
        format!(
            "{}={} instead of {}",
            self.0.first_path(),
            self.1,
            self.0.assumed
        )
    }
}

/// The rivals of a model that is too fast, or too slow.
fn all(assumptions: &[Assumption], is_fast: bool) -> Vec<Rival> {
    let mut rivals = Vec::new();
    for key in if is_fast { &IF_FAST[..] } else { &IF_SLOW } {
        let is_it = |one: &&Assumption| {
            one.paths.len() == 1 && one.first_path().rsplit('.').next() == Some(key)
        };
        for one in assumptions.iter().filter(is_it) {
            let values = match &one.range {
                Alternatives::Or(others) => others.clone(),
                Alternatives::Between(low, _) if is_fast => {
                    vec![low.clone()]
                }
                Alternatives::Between(_, high) => vec![high.clone()],
            };
            let others = values.into_iter().filter(|value| *value != one.assumed);
            rivals.extend(others.map(|value| Rival(one.clone(), value)));
        }
    }
    rivals
}
