//! Checks the models of all cells, and computes their keys.
//!
//! Reading a model takes up to a millisecond, which is long for 100,000 cells. But the content of a policy, and some
//! keys of a service, are checked on their own. So each of their values is read once, while the others keep the values of
//! another cell. If nothing but this policy or service differs then, the same holds in all cells with this value. The
//! model of a cell is read only where that is not certain.

use super::kept::kept;
use super::outline::Program;
use super::plan::RunLength;
use crate::hash::digest;
use measure::wanted::Wanted;
use model::{Experiment, Model, Replications, Report, Set, Template, Warmup, model_of_cell};
use sorted::SortedMap;
use std::fmt::Debug;
use trials::evaluate::each;

/// The keys of a service that are checked by themselves, and that no other part of a model refers to.
const OWN: [&str; 10] = [
    "workers",
    "threading",
    "scheduling",
    "cores",
    "quota",
    "queue",
    "contention",
    "abandoned",
    "admission",
    "degrade",
];

/// What a plan has to know of the model of a cell. Equal models have equal parts.
#[derive(Clone, PartialEq, Debug)]
pub struct ModelHashes {
    /// The hash of each policy, then of each service.
    entries: Vec<String>,
    /// The hash of everything else.
    rest: String,
    kept: Wanted,
    pub(super) seed: u64,
    pub(super) length: RunLength,
}

impl ModelHashes {
    fn of(mut model: Model, metrics: &[String]) -> Self {
        let kept = kept(&model, metrics);
        let policies = std::mem::take(&mut model.policies);
        let services = std::mem::take(&mut model.services);
        let policies = policies.iter().map(|policy| hash(policy));
        Self {
            entries: policies.chain(services.iter().map(|s| hash(s))).collect(),
            rest: hash(&model),
            kept,
            seed: model.run.seed,
            length: RunLength {
                duration: model.run.duration,
                is_searched: model.run.warmup == Warmup::Auto,
            },
        }
    }

    /// The hash of everything that determines the results of a cell.
    pub(super) fn key(&self, replications: &Replications, program: &Program) -> String {
        let mut text = format!("{}\n{replications:?}\n{}", program.hash, self.rest);
        self.entries.iter().for_each(|entry| text.push_str(entry));
        if self.kept != Wanted::ALL {
            text += &format!("\n{:?}", self.kept);
        }
        digest(text.as_bytes())
    }
}

/// The key of a cell with this model, in an experiment that names these `metrics`.
pub fn cell_key(
    model: Model,
    metrics: &[String],
    replications: &Replications,
    program: &Program,
) -> String {
    ModelHashes::of(model, metrics).key(replications, program)
}

/// The debug output has every field, and floating-point numbers to the last bit.
fn hash(part: &dyn Debug) -> String {
    digest(format!("{part:?}").as_bytes())
}

/// The entries that some values change, each with its new hash.
type Change = Vec<(usize, String)>;

/// `None` if more than one entry differs, or anything else.
fn change_between(base: &ModelHashes, other: ModelHashes) -> Option<Change> {
    if (&base.rest, base.entries.len()) != (&other.rest, other.entries.len()) {
        return None;
    }
    let entries = other.entries.into_iter().enumerate();
    let change = Change::from_iter(entries.filter(|(at, hash)| *hash != base.entries[*at]));
    (change.len() <= 1).then_some(change)
}

/// The values of some axes, as the cells combine them.
struct Group {
    axes: Vec<usize>,
    /// By cell: the number of its combination.
    of_cell: Vec<usize>,
    /// By combination: the first cell that has it.
    first: Vec<usize>,
}

impl Group {
    fn new(axes: Vec<usize>, points: &[Vec<String>]) -> Self {
        let mut known: SortedMap<Vec<&str>, usize> = SortedMap::new();
        let mut first = Vec::new();
        let of_cell = points.iter().enumerate().map(|(cell, values)| {
            let own = axes.iter().map(|axis| values[*axis].as_str()).collect();
            *known.entry(own).or_insert_with(|| {
                first.push(cell);
                first.len() - 1
            })
        });
        Self {
            of_cell: of_cell.collect(),
            first,
            axes,
        }
    }
}

/// The policy or service to which a path belongs, if its value is checked by itself.
fn owner(path: &str) -> Option<(&str, &str)> {
    let mut segments = path.split('.');
    match (segments.next()?, segments.next()?, segments.next()) {
        (kind @ "policies", name, _) => Some((kind, name)),
        (kind @ "services", name, Some(key)) if OWN.contains(&key) => Some((kind, name)),
        _ => None,
    }
}

/// The parts of a model, and by group and combination what that changes.
type Changes = (ModelHashes, Vec<Vec<Option<Change>>>);

/// The models of the cells of an experiment.
pub struct Checker<'a> {
    experiment: &'a Experiment,
    template: &'a Template,
    points: &'a [Vec<String>],
    /// The group of axes that concern the whole model.
    global: Group,
    /// A group for each policy or service with axes of its own.
    own: Vec<Group>,
    /// By combination of `whole`: the parts of its first cell, and by group and combination what that changes.
    known: Vec<Option<Changes>>,
}

impl<'a> Checker<'a> {
    /// Reads each value once, if that is quicker than to read each cell.
    pub fn new(
        experiment: &'a Experiment,
        template: &'a Template,
        points: &'a [Vec<String>],
    ) -> Self {
        let mut axes: SortedMap<Option<(&str, &str)>, Vec<usize>> = SortedMap::new();
        for (at, axis) in experiment.vary.iter().enumerate() {
            axes.entry(owner(&axis.path)).or_default().push(at);
        }
        let global = Group::new(axes.remove(&None).unwrap_or_default(), points);
        let own = axes.into_values().map(|axes| Group::new(axes, points));
        let mut checker = Self {
            experiment,
            template,
            points,
            global,
            own: own.collect(),
            known: Vec::new(),
        };
        let values: usize = checker.own.iter().map(|group| group.first.len()).sum();
        if 2 * checker.global.first.len() * (1 + values) <= points.len() {
            checker.known = each(&checker.global.first, |base| checker.changes(*base));
        }
        checker
    }

    /// `None` if a change of one part of the model could concern others.
    fn changes(&self, base: usize) -> Option<Changes> {
        let model = self.read(&self.points[base]).ok()?;
        if model.config.is_some() || !model.deployments.is_empty() {
            return None;
        }
        let parts = self.hashes(model);
        let change = |group: &Group, cell: usize| {
            let mut values = self.points[base].clone();
            for axis in &group.axes {
                values[*axis].clone_from(&self.points[cell][*axis]);
            }
            let other = self.hashes(self.read(&values).ok()?);
            change_between(&parts, other)
        };
        let changes = |group: &Group| each(&group.first, |cell| change(group, *cell));
        let groups = self.own.iter().map(changes).collect();
        Some((parts, groups))
    }

    pub fn hashes(&self, model: Model) -> ModelHashes {
        ModelHashes::of(model, &self.experiment.metrics)
    }

    pub fn read(&self, values: &[String]) -> Result<Model, Report> {
        let varied = self.experiment.vary.iter().zip(values);
        let varied = varied.map(|(axis, value)| Set::new(&*axis.path, &**value));
        let sets: Vec<Set> = self.experiment.set.iter().cloned().chain(varied).collect();
        Ok(model_of_cell(self.template, &sets)?.model)
    }

    /// The parts of the model of a cell.
    ///
    /// # Errors
    /// All mistakes of the model.
    pub fn parts(&self, cell: usize) -> Result<ModelHashes, Report> {
        match self.composed(cell) {
            Some(parts) => Ok(parts),
            None => self.read(&self.points[cell]).map(|it| self.hashes(it)),
        }
    }

    pub fn composed(&self, cell: usize) -> Option<ModelHashes> {
        let (base, groups) = self.known.get(self.global.of_cell[cell])?.as_ref()?;
        let mut parts = base.clone();
        for (group, changes) in self.own.iter().zip(groups) {
            for (at, hash) in changes[group.of_cell[cell]].as_ref()? {
                parts.entries[*at].clone_from(hash);
            }
        }
        Some(parts)
    }
}
