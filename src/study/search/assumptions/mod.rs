//! What the answers about a model owe to its assumptions: the range of each figure, the verdicts that other values
//! would turn, and the values that matter.
//!
//! The model is run with the ends of its assumptions, alone and together, always with the same random numbers
//! (`screen.rs`). The ends that push a figure the same way make a corner, and the corners give its range. Where a verdict
//! turns, the values that decide are narrowed down to their thresholds (`turns.rs`). The work is bounded by a number of
//! events, so the result does not depend on the machine.
//!
//! A search whose answer is no figure tries the `ends` one at a time instead, and narrows its thresholds in the same way.

mod ends;
mod figure;
pub mod limit;
mod screen;
mod settings;
mod tried;
mod turns;
mod verdicts;

pub(crate) use ends::{End, left_open, try_ends};
pub(crate) use figure::{Claim, Figure};
pub use record::assumptions::{
    AssumedValue, Dependence, Effect, FigureRange, Ranges, Subject, Threshold,
};
pub(crate) use settings::{Asked, Probe};
pub use settings::{of_run, ranked};
pub(crate) use tried::{MODELS_PER_BATCH, Measured, Point, Reading, WORK};
pub(crate) use turns::threshold;

pub use verdicts::set_assumptions;

use model::{Alternatives, Assumption, Loaded, Model, Set, Template};
use screen::Screened;
use sorted::Order;
use trials::progress::Progress;
use tried::{Measure, Tried};

/// A model with what it assumes.
#[derive(Clone, Debug)]
pub struct Assumed<'a> {
    template: &'a Template,
    sets: Vec<Set>,
    assumptions: Vec<Assumption>,
}

impl<'a> Assumed<'a> {
    /// The model that a template has `loaded` with these sets.
    pub fn new(template: &'a Template, sets: &[Set], loaded: &Loaded) -> Self {
        Self {
            template,
            sets: sets.to_vec(),
            assumptions: loaded.sources.assumptions().to_vec(),
        }
    }

    /// Settings of a comparison, of which the first is the baseline. They also assume that the hedges and the added retries of
    /// any of them [draw their work anew](Loaded::redrawn_work).
    pub fn compared(settings: &[(&'a Template, &[Set], &Loaded)]) -> Vec<Self> {
        let models = || settings.iter().map(|(.., loaded)| &loaded.model);
        let assumed = settings.iter().map(|&(template, sets, loaded)| {
            let mut assumed = Self::new(template, sets, loaded);
            assumed
                .assumptions
                .extend(loaded.redrawn_work(&settings[0].2.model, models()));
            assumed
        });
        assumed.collect()
    }

    /// Its assumptions, in the order of the file.
    pub fn assumptions(&self) -> &[Assumption] {
        &self.assumptions
    }

    /// The model with other values for those of `all` that it has; `None` if they exclude each other.
    pub(crate) fn at(&self, all: &[Assumption], point: &Point) -> Option<Model> {
        let mut sets = self.sets.clone();
        for (at, value) in point {
            let own = (self.assumptions.iter()).filter(|own| is_same(own, &all[*at]));
            sets.extend(own.flat_map(|own| own.sets(value)));
        }
        self.template.assuming(&sets)
    }

    /// The model with other values for the assumptions at these paths, as far as it has them.
    pub(crate) fn with(&self, values: &[Set]) -> Option<Model> {
        let position = |set: &Set| {
            self.assumptions
                .iter()
                .position(|it| it.paths.contains(&set.path))
        };
        let point = values
            .iter()
            .filter_map(|set| Some((position(set)?, set.value.clone())));
        self.at(&self.assumptions, &point.collect())
    }
}

/// Whether two models assume the same thing.
fn is_same(a: &Assumption, b: &Assumption) -> bool {
    let shares_a_path = a.paths.iter().any(|path| b.paths.contains(path));
    shares_a_path && (&a.assumed, &a.range) == (&b.assumed, &b.range)
}

/// Whether an assumption is about the time that an instance takes to start or to stop, which most runs never need.
pub fn is_about_restart(assumption: &Assumption) -> bool {
    let path = Vec::from_iter(assumption.first_path().split('.'));
    matches!(
        *path,
        ["services", _, "startup"] | ["services", _, "shutdown", "pre_stop"]
    )
}

/// What is asked about the assumptions of some models.
pub(crate) struct Question<'a> {
    pub(crate) assumptions: &'a [Assumption],
    pub(crate) figures: &'a [Figure],
    /// The verdicts with the assumed values.
    pub(crate) claims: &'a [Claim],
    /// The number of replications of each model.
    pub(crate) replications: u32,
    /// The number of events that may be simulated.
    pub(crate) work: u64,
    /// The runs with the assumed values; `None` after a stop.
    pub(crate) as_assumed: Option<&'a Measured>,
    pub(crate) measure: &'a Measure<'a>,
}

impl Question<'_> {
    /// Searches. After a stop, it has what was found so far.
    pub(crate) fn answer(&self, progress: &Progress) -> Ranges {
        let mut tried = Tried::new(self, progress);
        let screened = screen::screen(&mut tried);
        screen::corners(&screened, &mut tried);
        let depends = turns::dependences(&mut tried);
        let shown = (self.figures.iter().enumerate()).filter(|(_, figure)| figure.is_shown);
        let mut values: Vec<AssumedValue> = (0..self.assumptions.len())
            .map(|at| self.value(at, &screened, &tried))
            .collect();
        values.order_by(|a, b| b.influence.total_cmp(&a.influence));
        Ranges {
            incomplete: tried.incomplete(),
            models: tried.count(),
            replications: self.replications,
            depends,
            figures: shown.map(|(at, _)| tried.range(at)).collect(),
            values,
        }
    }

    fn value(&self, at: usize, screened: &Screened, tried: &Tried<'_>) -> AssumedValue {
        let has_it = |point: &&Point| point.iter().any(|(other, _)| *other == at);
        let effects = screened.effects.iter().filter(has_it);
        // An effect that needs several values is shared by them.
        let largest = effects.filter_map(|point| {
            let (figure, size) = tried.largest_change(point)?;
            Some((point, figure, size / point.len() as f64))
        });
        let largest = largest.min_by(|a, b| b.2.total_cmp(&a.2));
        let effect = largest.map(|(point, figure, _)| {
            let (own, others): (Point, Point) = point.iter().cloned().partition(|one| one.0 == at);
            let changed = tried.value(point, figure);
            Effect {
                at: own[0].1.clone(),
                with: self.written(&others),
                subject: self.figures[figure].subject.clone(),
                from: tried.base(figure),
                to: changed,
            }
        });
        AssumedValue {
            tried: screened.settled.contains(&at),
            influence: largest.map_or(0.0, |(.., size)| size),
            effect,
            ..untried_value(&self.assumptions[at])
        }
    }

    /// As `PATH=VALUE`.
    fn written(&self, point: &[(usize, String)]) -> Vec<String> {
        let set =
            |(at, value): &(usize, String)| Set::new(self.assumptions[*at].first_path(), value);
        point.iter().map(|one| set(one).to_string()).collect()
    }
}

fn untried_value(assumption: &Assumption) -> AssumedValue {
    let (between, or) = match assumption.range.clone() {
        Alternatives::Between(low, high) => (Some([low, high]), Vec::new()),
        Alternatives::Or(others) => (None, others),
    };
    AssumedValue {
        path: assumption.first_path().to_owned(),
        assumed: assumption.assumed.clone(),
        between,
        or,
        see: assumption.see.clone(),
        tried: false,
        influence: 0.0,
        effect: None,
    }
}

/// For models whose assumptions are not tried; `None` if they have none.
pub fn untried_ranges(models: &[Assumed<'_>]) -> Option<Ranges> {
    let values: Vec<_> = distinct(models).iter().map(untried_value).collect();
    (!values.is_empty()).then(|| Ranges {
        incomplete: Some("no other values were tried".to_owned()),
        models: 0,
        replications: 0,
        depends: Vec::new(),
        figures: Vec::new(),
        values,
    })
}

/// The assumptions of several models, each once.
fn distinct(models: &[Assumed<'_>]) -> Vec<Assumption> {
    let mut all: Vec<Assumption> = Vec::new();
    for one in models.iter().flat_map(|model| &model.assumptions) {
        if !all.iter().any(|known| is_same(known, one)) {
            all.push(one.clone());
        }
    }
    all
}
