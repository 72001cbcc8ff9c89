//! The settings of a sweep, prepared for its charts: which axes vary, the order of their values, and which cell
//! has which values.

use super::words;
use crate::sweep::{Names, Ranking, by_interest, objectives};
use itertools::Itertools;
use media::chart::plot::axis::extent;
use media::chart::plot::{Axis, ValueFormat};
use media::style::Style;
use media::units::interval::figure_within;
use media::units::{joined, only_if};
use media::words::shorten::shorten;
use sorted::{Order, Ordered};
use std::collections::BTreeMap;
use study::objectives::{Objective, Verdict};
use study::record::Estimate;
use study::sweep::{Outline, SweepRecord, ValueType};
use study::{Unit, is_of_workload};

/// The largest number of letters of a text that is marked on an axis.
const LONGEST_MARK: usize = 16;
/// The share of an axis that the label of a value needs.
const MIN_MARK_GAP: f64 = 0.05;
/// More panels cannot be read on one slide.
const MAX_PANELS: usize = 16;
/// With more axes than this, the title of a panel has only their values.
const MAX_NAMED_AXES: usize = 1;

/// The varied axes of a sweep and its figures.
pub struct Design<'a> {
    pub(super) name: &'a str,
    pub(super) record: &'a SweepRecord,
    pub(super) ranking: &'a Ranking,
    /// The horizontal axis, then that of the lines, then those of the panels.
    pub axes: Vec<Dimension>,
    /// Whether an axis has lines; otherwise the panels begin with the second.
    has_lines: bool,
    /// The indices of the figures that are drawn.
    pub(super) figures: Vec<usize>,
    /// The cell for each combination of levels.
    places: BTreeMap<Vec<usize>, usize>,
}

/// A path that has several values.
pub struct Dimension {
    /// The path in words.
    pub name: String,
    /// The positions of the paths that change together in it.
    pub(super) paths: Vec<usize>,
    pub(super) kind: ValueType,
    /// Its values: numbers in ascending order, others in the order of the plan.
    pub levels: Vec<Level>,
    /// The level of each cell.
    pub of_cell: Vec<usize>,
    /// What the experiment says of its scale.
    is_log: Option<bool>,
}

/// One of an axis' values.
#[derive(Clone, PartialEq, Debug)]
pub struct Level {
    /// The name of the value.
    pub label: String,
    /// The value as a number, in the base unit of its kind.
    pub(super) number: Option<f64>,
}

/// An estimate as text.
pub struct Written {
    pub mean: String,
    pub interval: Option<String>,
}

impl<'a> Design<'a> {
    pub fn of(outline: &'a Outline, record: &'a SweepRecord, most: usize) -> Self {
        let (names, ranking, stated) =
            (Names::of(outline), record.ranking(outline), &record.design);
        let mut axes: Vec<Dimension> = Vec::new();
        let paths = Vec::from_iter(outline.axes.iter().map(|axis| &*axis.path));
        for (at, name) in words::factors(&paths).into_iter().enumerate() {
            let axis = Dimension::of(name, outline, record.results.len(), at, &names);
            if axis.levels.len() < 2 {
                continue;
            }
            // Paths that always change together, as in `zip`, are one axis.
            match axes.iter_mut().find(|other| other.moves_with(&axis)) {
                Some(other) => {
                    other.name = format!("{} and {}", other.name, axis.name);
                    other.paths.push(at);
                }
                None => axes.push(axis),
            }
        }
        for axis in &mut axes {
            axis.is_log = stated.is_x_log;
            if let Some(label) = axis
                .paths
                .iter()
                .find_map(|at| stated.labels.get(paths[*at]))
            {
                axis.name.clone_from(label);
            }
        }
        let places = stated
            .places
            .each_ref()
            .map(|path| paths.iter().position(|own| Some(*own) == path.as_deref()));
        let (axes, has_lines) = super::places::arranged(axes, places, &ranking.choices);
        let mut design = Self {
            name: &outline.name,
            record,
            ranking,
            axes,
            has_lines,
            figures: Vec::new(),
            places: BTreeMap::new(),
        };
        design.figures = design.choose(outline, most);
        for cell in 0..design.cells() {
            let levels = design.axes.iter().map(|axis| axis.of_cell[cell]);
            design.places.entry(levels.collect()).or_insert(cell);
        }
        design
    }

    /// Whether most combinations of the axes' values exist. If not, the settings are samples.
    pub(super) fn is_grid(&self) -> bool {
        let all = self.axes.iter().try_fold(1usize, |product, axis| {
            product.checked_mul(axis.levels.len())
        });
        all.is_some_and(|all| all <= 2 * self.cells())
    }

    /// The axis with a line for each value.
    pub(super) fn lines(&self) -> Option<&Dimension> {
        self.axes.get(1).filter(|_| self.has_lines)
    }

    /// The axes with a panel for each combination of values.
    pub(super) fn panel_axes(&self) -> &[Dimension] {
        self.axes
            .get(1 + usize::from(self.has_lines)..)
            .unwrap_or_default()
    }

    pub(super) fn cells(&self) -> usize {
        self.record.results.len()
    }

    pub(super) fn figure(&self, figure: usize) -> (&'a str, Unit) {
        let figure = &self.record.figures[figure];
        (&figure.name, figure.unit)
    }

    /// The axis of a metric that has these values.
    pub(super) fn y_axis(&self, figure: usize, values: &[f64]) -> Axis {
        Axis::of_scale(self.record.design.is_y_log, self.figure(figure).1, values)
    }

    /// A metric in words.
    pub(super) fn words(&self, figure: usize) -> String {
        if let Some(label) = self.record.design.labels.get(self.figure(figure).0) {
            return label.clone();
        }
        let names = self.figures.iter().map(|other| self.figure(*other).0);
        let workloads = names.filter(|name| is_of_workload(name));
        let is_one = workloads.map(|name| name.split('.').next()).all_equal();
        words::metric(self.figure(figure).0, !is_one)
    }

    /// The estimate of a figure in a cell; `None` unless its mean is finite, and is that of all replications.
    pub(super) fn estimate(&self, cell: usize, figure: usize) -> Option<Estimate> {
        let estimate = self.record.estimate(cell, figure);
        estimate.mean.filter(|mean| mean.is_finite())?;
        crate::sweep::choice::recovered(self.record, cell, figure)
            .is_none_or(|share| share == 1.0)
            .then_some(estimate)
    }

    /// An estimate with the digits that the tables give it.
    pub fn written(&self, cell: usize, figure: usize) -> Option<Written> {
        let target = self.judged(cell, figure).map(|(slo, _)| slo.target);
        let text = figure_within(self.estimate(cell, figure)?, self.figure(figure).1, target);
        let (mean, interval) = text.split_at(text.find(['±', '(']).unwrap_or(text.len()));
        // `73.0 ± 0.6 %` has its unit at the end, but the mean may be shown alone.
        let unit = interval.strip_prefix("± ").map_or("", |half| {
            half.trim_start_matches(|it| matches!(it, '0'..='9' | '.' | ','))
        });
        Some(Written {
            mean: mean.trim_end().to_owned() + unit,
            interval: (!interval.is_empty()).then(|| interval.to_owned()),
        })
    }

    /// Whether a cell meets all objectives. Charts call these SLOs, so a model without any has no verdicts.
    pub fn verdict(&self, cell: usize) -> Option<Verdict> {
        self.record.verdict(cell).filter(|_| self.ranking.has_slos)
    }

    /// The objective for a figure in a cell, and whether it is met.
    pub(super) fn judged(&self, cell: usize, figure: usize) -> Option<(&'a Objective, Verdict)> {
        self.verdict(cell)?;
        let mut all = objectives(self.record, cell).iter();
        let found = all.find(|one| one.objective.metric() == self.figure(figure).0)?;
        Some((&found.objective, found.verdict))
    }

    /// The objective to draw for a figure: one that is the same in all cells, and limits the value of a run, not that of
    /// a period. If all cells meet it, it would only take room from their differences.
    pub(super) fn objective(&self, figure: usize) -> Option<&'a Objective> {
        (0..self.cells()).find(|cell| {
            self.judged(*cell, figure)
                .is_some_and(|of| of.1 != Verdict::Met)
        })?;
        let of = |cell| self.judged(cell, figure).map(|(objective, _)| objective);
        let first = of(0).filter(|first| first.period_s.is_none())?;
        (1..self.cells())
            .all(|cell| of(cell) == Some(first))
            .then_some(first)
    }

    /// The cell with these values of the first axes, and the first value of all others.
    pub(super) fn cell(&self, levels: &[usize]) -> Option<usize> {
        let mut all = levels.to_vec();
        all.resize(self.axes.len(), 0);
        self.places.get(&all).copied()
    }

    /// A panel for each combination of their axes, with its title and those values; one without such axes.
    pub(super) fn panels(&self) -> Vec<(String, Vec<usize>)> {
        let axes = self.panel_axes();
        let all = axes
            .iter()
            .map(|axis| 0..axis.levels.len())
            .multi_cartesian_product();
        let title = |levels: &[usize]| {
            axes.iter()
                .zip(levels)
                .map(|(axis, level)| {
                    let name = only_if(axes.len() <= MAX_NAMED_AXES, format!("{}: ", axis.name));
                    name + &axis.levels[*level].label
                })
                .join(", ")
        };
        all.take(MAX_PANELS)
            .map(|levels| (words::heading(&title(&levels)), levels))
            .collect()
    }

    /// The remark in the subtitle about what the titles of panels lack, and about panels that are not drawn.
    pub(super) fn about_panels(&self) -> String {
        let names = self.panel_axes().iter().map(|axis| &axis.name).join(", ");
        let names = only_if(
            self.panel_axes().len() > MAX_NAMED_AXES,
            format!("panels: {names}"),
        );
        let all: usize = self
            .panel_axes()
            .iter()
            .map(|axis| axis.levels.len())
            .product();
        let left_out = only_if(
            all > MAX_PANELS,
            format!("the first {MAX_PANELS} of {all} panels"),
        );
        joined(&[names, left_out], "; ")
    }

    /// The remark in the subtitle about figures that are not drawn.
    pub(super) fn left_out(&self) -> String {
        match self.record.figures.len() - self.figures.len() {
            0 => String::new(),
            1 => "1 more metric in sweep.csv".into(),
            n => format!("{n} more metrics in sweep.csv"),
        }
    }

    fn choose(&self, outline: &Outline, most: usize) -> Vec<usize> {
        let measured =
            |figure: &usize| (0..self.cells()).any(|cell| self.estimate(cell, *figure).is_some());
        let all = (0..self.record.figures.len()).filter(measured);
        if !outline.metrics.is_empty() {
            return all.take(most).collect();
        }
        let all: Vec<usize> = all.collect();
        let (order, first) = by_interest(self.record);
        let mut chosen = order[..first].to_vec();
        chosen.retain(|figure| all.contains(figure));
        if chosen.is_empty() {
            chosen = all;
        }
        chosen.truncate(most);
        chosen
    }
}

impl Dimension {
    fn of(name: String, outline: &Outline, cells: usize, at: usize, names: &Names) -> Self {
        let kind = outline.axes[at].kind;
        let mut levels: Vec<Level> = Vec::new();
        for (number, cell) in outline.cells[..cells].iter().enumerate() {
            let level = Level {
                label: names.label(number, at).to_owned(),
                number: match kind {
                    ValueType::Text | ValueType::Boolean => None,
                    kind => kind.number(&cell.values[at]).filter(|n| n.is_finite()),
                },
            };
            if !levels.contains(&level) {
                levels.push(level);
            }
        }
        if levels.iter().all(|level| level.number.is_some()) {
            let number = |level: &Level| level.number.unwrap_or(0.0);
            levels.order_by(|a, b| number(a).total_cmp(&number(b)));
        }
        let place = |label: &str| levels.iter().position(|l| l.label == label);
        let of_cell = (0..cells)
            .map(|cell| place(names.label(cell, at)).unwrap_or(0))
            .collect();
        Self {
            name,
            paths: vec![at],
            kind,
            levels,
            of_cell,
            is_log: None,
        }
    }

    /// Whether its values are numbers.
    pub(super) fn is_numeric(&self) -> bool {
        self.levels.iter().all(|level| level.number.is_some())
    }

    /// Whether it has only two values, which say nothing about what lies between them.
    pub(super) fn is_pair(&self) -> bool {
        self.levels.len() == 2
    }

    /// The names of the values.
    pub(super) fn labels(&self) -> Vec<String> {
        self.levels.iter().map(|l| l.label.clone()).collect()
    }

    /// The values as numbers; complete if the axis is numeric.
    pub(super) fn numbers(&self) -> Vec<f64> {
        self.levels.iter().filter_map(|l| l.number).collect()
    }

    /// An axis from the first value to the last. The values themselves are marked if they are few and short.
    pub(super) fn axis(&self) -> Axis {
        let marks = self.levels.iter().enumerate();
        let marks = marks.map(|(at, level)| (level.number.unwrap_or(at as f64), &level.label));
        if !self.is_numeric() {
            // Labels that are not numbers are side by side, and must be short.
            let marks =
                marks.map(|(at, label)| (at, shorten(label, LONGEST_MARK, &Style::default())));
            let last = self.levels.len() as f64 - 0.5;
            let axis =
                Axis::linear(ValueFormat::Count, -0.5, last).named(words::heading(&self.name));
            return axis.marked(marks.collect());
        }
        let (first, last) = match self.numbers().as_slice() {
            [first, .., last] => (*first, *last),
            _ => (0.0, 1.0),
        };
        let format = match self.kind {
            ValueType::Ms => ValueFormat::Milliseconds,
            ValueType::PerS => ValueFormat::Rate,
            ValueType::Ratio => ValueFormat::Share,
            _ => ValueFormat::Count,
        };
        let log = self
            .is_log
            .map_or_else(|| self.is_geometric(), |is_log| is_log && first > 0.0);
        // Two values stand in the middles of the two halves.
        let margin = if self.is_pair() { 0.5 } else { 0.02 };
        let axis = if log {
            let padding = (last / first).powf(margin);
            Axis::log(format, first / padding, last * padding)
        } else {
            let padding = (last - first) * margin;
            Axis::linear(format, first - padding, last + padding)
        };
        let axis = axis.named(words::heading(&self.name));
        let short = self.levels.iter().all(|level| level.label.len() <= 8);
        let few = self.levels.len() <= 12;
        // Values that are far apart on one scale can lie on each other on the other one.
        let places = self.numbers().into_iter().map(|value| axis.share(value));
        let are_apart = places.tuple_windows().all(|(a, b)| b - a >= MIN_MARK_GAP);
        if self.is_pair() || short && (few && are_apart || log && self.is_geometric()) {
            axis.marked(marks.map(|(at, label)| (at, label.clone())).collect())
        } else {
            axis
        }
    }

    /// Whether the values are spaced by equal factors rather than by equal differences.
    fn is_geometric(&self) -> bool {
        let numbers = self.numbers();
        let [first, .., last] = numbers.as_slice() else {
            return false;
        };
        if *first <= 0.0 || last / first < 8.0 || numbers.len() < 3 {
            return false;
        }
        let steps = numbers.windows(2).map(|pair| pair[1] / pair[0]);
        let (least, most) = extent(steps);
        // 1, 2, 5, 10 are; random samples of a linear axis are not.
        most.ln() <= least.ln() * 1.4
    }

    /// Whether each value occurs with exactly one value of the other axis, and vice versa. If no value occurs
    /// twice, as in samples, that shows nothing unless both rise or fall together.
    fn moves_with(&self, other: &Self) -> bool {
        if self.levels.len() != other.levels.len() {
            return false;
        }
        let pairs = self.of_cell.iter().zip(&other.of_cell).ordered().dedup();
        let partners = Vec::from_iter(pairs.map(|(_, theirs)| *theirs));
        if partners.len() != self.levels.len() || !partners.iter().all_unique() {
            return false;
        }
        let samples = self.levels.len() == self.of_cell.len();
        let numbers = self.is_numeric() && other.is_numeric();
        let rises = partners.is_sorted();
        let falls = partners.iter().rev().is_sorted();
        !(samples && numbers) || rises || falls
    }
}
