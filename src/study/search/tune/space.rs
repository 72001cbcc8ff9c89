//! The settings of an experiment, and the conditions under which each is judged.
//!
//! A setting is a position on each axis. The space is never listed, so it can have any size.

use super::guess::{Kernel, likeness};
use super::{Bound, refused};
use crate::points::is_condition;
use crate::points::{holds, latin_hypercube, points};
use crate::with;
use itertools::Itertools;
use model::{Axis, Experiment, Sampling, Set};
use record::error::StudyError;
use sorted::Order;
use trials::quantity::{ValueType, number, significant};

/// A sampled range has this many steps.
const STEPS: u32 = 100;
/// The most combinations of conditions.
const MAX_CONDITIONS: usize = 100;

/// A position in each dimension. The empty point is the model as it is.
pub(super) type Point = Vec<usize>;

pub(super) struct Space<'a> {
    experiment: &'a Experiment,
    pub(super) knobs: Vec<TunedKnob<'a>>,
    /// One for each knob; a zip has a single one.
    pub(super) dimensions: Vec<Dimension>,
    /// The values of the other axes, in each of their combinations.
    pub(super) conditions: Vec<Vec<Set>>,
    is_sampled: bool,
}

/// An axis of which one value is chosen.
pub(super) struct TunedKnob<'a> {
    pub(super) axis: &'a Axis,
    /// Numbers rise, except in a zip.
    pub(super) values: Vec<String>,
    pub(super) kind: ValueType,
    dimension: usize,
}

#[derive(Clone, Copy)]
pub(super) struct Dimension {
    pub(super) len: usize,
    /// Whether values that are close to each other are alike.
    pub(super) is_ordered: bool,
}

impl<'a> Space<'a> {
    /// A path that is a goal is always chosen, and so are all if there is no other choice.
    pub(super) fn of(experiment: &'a Experiment, goals: &[&str]) -> Result<Self, StudyError> {
        let stated = experiment.design.conditions.as_deref().unwrap_or_default();
        let is_given = |axis: &&Axis| {
            (is_condition(&axis.path) || stated.contains(&axis.path))
                && !goals.contains(&&*axis.path)
        };
        let has_knob = !experiment.vary.iter().all(|axis| is_given(&axis));
        let axes = experiment.vary.iter();
        let (given, chosen): (Vec<_>, Vec<_>) = axes.partition(|axis| has_knob && is_given(axis));
        let is_zip = experiment.sampling == Sampling::Zip;
        let is_sampled = !is_zip && experiment.sampling != Sampling::Grid;
        let (mut knobs, mut dimensions) = (Vec::new(), Vec::new());
        for axis in chosen {
            let mut values = Vec::from_iter((0..axis.len()).map(|at| axis.value(at)));
            let kind = ValueType::of(values.iter().map(String::as_str));
            let is_ordered = !matches!(kind, ValueType::Text | ValueType::Boolean);
            if is_sampled {
                values = sampled(axis, &values);
            }
            if !is_zip {
                values = values.into_iter().unique().collect();
            }
            if !is_zip && is_ordered {
                let size = |value: &String| number(value).unwrap_or_default();
                values.order_by(|a, b| size(a).total_cmp(&size(b)));
            }
            if !is_zip || dimensions.is_empty() {
                let len = values.len();
                dimensions.push(Dimension { len, is_ordered });
            }
            let dimension = dimensions.len() - 1;
            knobs.push(TunedKnob {
                axis,
                values,
                kind,
                dimension,
            });
        }
        let conditions = conditions(experiment, &given)?;
        Ok(Self {
            experiment,
            knobs,
            dimensions,
            conditions,
            is_sampled,
        })
    }

    /// The number of points, if that is not huge.
    fn count(&self) -> Option<usize> {
        let mut lens = self.dimensions.iter().map(|dimension| dimension.len);
        lens.try_fold(1, usize::checked_mul)
    }

    /// The number of points, unless ranges are sampled.
    pub(super) fn size(&self) -> Option<u64> {
        let is_listed = |knob: &TunedKnob<'_>| knob.values.len() <= knob.axis.len();
        let is_listed = !self.is_sampled || self.knobs.iter().all(is_listed);
        Some(self.count().filter(|_| is_listed)? as u64)
    }

    /// Points without end, of which each `count` are spread evenly; or all points, if there are at most `few`.
    pub(super) fn spread(
        &self,
        count: u32,
        few: usize,
        seed: u64,
    ) -> Box<dyn Iterator<Item = Point> + '_> {
        if let Some(all) = self.count().filter(|all| *all <= few) {
            return Box::new((0..all).map(|mut rest| {
                let digit = |dimension: &Dimension| {
                    let at = rest % dimension.len;
                    rest /= dimension.len;
                    at
                };
                self.dimensions.iter().map(digit).collect()
            }));
        }
        let cube = move |round| {
            latin_hypercube(self.dimensions.len(), count, seed.rotate_left(32) ^ round)
        };
        Box::new((0..).flat_map(cube).map(|places| {
            let all = self.dimensions.iter().zip(places);
            all.map(|(it, place)| ((place * it.len as f64) as usize).min(it.len - 1))
                .collect()
        }))
    }

    /// The changes that give a model the values of a point.
    pub(super) fn sets(&self, point: &Point) -> Vec<Set> {
        let set = |knob: &TunedKnob<'_>| Some(Set::new(&knob.axis.path, knob.value(point)?));
        self.knobs.iter().filter_map(set).collect()
    }

    /// Whether the constraints hold under all conditions.
    pub(super) fn allows(&self, point: &Point) -> Result<bool, StudyError> {
        let (axes, own) = (&self.experiment.vary, self.sets(point));
        for condition in &self.conditions {
            let all = own.iter().chain(condition);
            let value = |axis: &Axis| all.clone().find(|set| set.path == axis.path);
            let values = Vec::from_iter(axes.iter().filter_map(value).map(|set| set.value.clone()));
            for constraint in &self.experiment.constraints {
                if !holds(constraint, axes, &values).map_err(refused)? {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// The point all of whose values are wanted, if there is one.
    pub(super) fn find(&self, is_wanted: impl Fn(&Set) -> bool) -> Option<Point> {
        let position = |(of, dimension): (usize, &Dimension)| {
            let own = || self.knobs.iter().filter(|knob| knob.dimension == of);
            (0..dimension.len)
                .find(|at| own().all(|it| is_wanted(&Set::new(&it.axis.path, &it.values[*at]))))
        };
        self.dimensions.iter().enumerate().map(position).collect()
    }

    /// The points with one other value: a number that is a step away, or any other text.
    pub(super) fn around(&self, point: &Point) -> Vec<Point> {
        let mut all = Vec::new();
        for (of, (dimension, at)) in self.dimensions.iter().zip(point).enumerate() {
            let step = (dimension.len / 16).max(1);
            let is_next = |other: &usize| {
                other != at && (!dimension.is_ordered || other.abs_diff(*at) == step)
            };
            for other in (0..dimension.len).filter(is_next) {
                all.push(with(point, of, other));
            }
        }
        all
    }

    /// How alike the figures of two points are expected to be.
    pub(super) fn kernel(&self) -> Kernel {
        let axes = self.dimensions.iter().enumerate();
        let axes = axes.filter(|(_, it)| it.len > 1).map(|(at, dimension)| {
            let distance = |steps: usize| {
                if dimension.is_ordered {
                    steps as f64 / (dimension.len - 1) as f64
                } else {
                    f64::from(steps > 0)
                }
            };
            (at, (0..dimension.len).map(distance).map(likeness).collect())
        });
        Kernel(axes.collect())
    }
}

impl TunedKnob<'_> {
    /// `None` for the empty point.
    pub(super) fn value(&self, point: &Point) -> Option<&str> {
        Some(&self.values[*point.get(self.dimension)?])
    }

    /// `None` for texts, and between other values.
    pub(super) fn bound(&self, point: &Point) -> Option<Bound> {
        let own = self.kind.number(self.value(point)?)?;
        let all = || self.values.iter().filter_map(|it| self.kind.number(it));
        match (all().any(|it| it < own), all().any(|it| it > own)) {
            (false, true) => Some(Bound::Lowest),
            (true, false) => Some(Bound::Highest),
            _ => None,
        }
    }
}

/// The values of an axis in a sampled experiment: a range has fine steps with four digits, a list what it has in a grid.
fn sampled(axis: &Axis, in_grid: &[String]) -> Vec<String> {
    let between = (0..=STEPS).map(|step| axis.at(f64::from(step) / f64::from(STEPS)));
    let rounded = |value: String| {
        let end = value.find(|c: char| !(c.is_ascii_digit() || c == '.' || c == '-'));
        let (digits, unit) = value.split_at(end.unwrap_or(value.len()));
        let number = significant(digits.parse().unwrap_or_default(), 4);
        format!("{number}{unit}")
    };
    let between = between.filter(|it| !in_grid.contains(it)).map(rounded);
    between.chain(in_grid.iter().cloned()).collect()
}

/// The combinations of these axes that keep the constraints among them.
fn conditions(experiment: &Experiment, axes: &[&Axis]) -> Result<Vec<Vec<Set>>, StudyError> {
    if axes.is_empty() {
        return Ok(vec![Vec::new()]);
    }
    let mut own = experiment.clone();
    let chosen = Vec::from_iter(own.vary.extract_if(.., |axis| !axes.contains(&&*axis)));
    let is_chosen = |path: &str| chosen.iter().any(|axis| axis.path == path);
    own.constraints
        .retain(|it| !is_chosen(&it.left) && !is_chosen(&it.right));
    if own.sampling != Sampling::Zip {
        own.sampling = Sampling::Grid;
    }
    let all = points(&own, 1).map_err(refused)?;
    if !(1..=MAX_CONDITIONS).contains(&all.len()) {
        return Err(refused(format!(
            "`{}` is a condition, and every setting is run under all conditions; there must be 1 to {MAX_CONDITIONS} \
             combinations of them, not {}",
            axes[0].path,
            all.len()
        )));
    }
    let set = |(axis, value): (&&Axis, String)| Set::new(&axis.path, value);
    let sets = |values: Vec<String>| axes.iter().zip(values).map(set).collect();
    Ok(all.into_iter().map(sets).collect())
}
