//! What a chart shows, independent of how it is painted: a title, a line of explanation, and a body of one of a
//! few forms. Both painters get the same `Picture`, so that names, colours, units and order agree.

use super::plot::{Axis, Color, Plot};
use crate::units::only_if;
use paint::color::Rgb;
use study::Unit;
use study::objectives::Verdict;
use study::record::Estimate;

/// A chart.
#[derive(Clone, PartialEq, Debug)]
pub struct Picture {
    /// The name of its files: `latency`, `heatmap`.
    pub name: &'static str,
    /// The metric, if there are charts of this name for several metrics.
    pub of: Option<String>,
    pub title: String,
    /// What readers must know to understand the chart.
    pub about: String,
    /// The name of the model or experiment, for a slide that is shown on its own.
    pub source: String,
    pub body: Body,
}

impl Picture {
    pub fn new(name: &'static str, title: &str, about: &str, body: Body) -> Self {
        Self {
            name,
            of: None,
            title: title.to_owned(),
            about: about.to_owned(),
            source: String::new(),
            body,
        }
    }

    pub fn with_source(self, name: &str) -> Self {
        let source = name.to_owned();
        Self { source, ..self }
    }

    /// Charts of one group are zoomed together.
    pub fn group(&self) -> &'static str {
        let plot = match &self.body {
            Body::Column(plots) | Body::Panels(plots) => plots.first(),
            Body::Strips(strips) => strips.groups.iter().flat_map(|group| &group.strips).next(),
            Body::Maps(_) | Body::Intervals(_) => None,
        };
        plot.map_or("", |plot| plot.group)
    }
}

/// The forms that a chart can have.
#[derive(Clone, PartialEq, Debug)]
pub enum Body {
    /// Plots above each other on one x axis; the first one is the subject.
    Column(Vec<Plot>),
    /// Plots side by side, with the same curves in each.
    Panels(Vec<Plot>),
    /// Low strips above each other on one axis of time.
    Strips(Strips),
    /// Tables of coloured values.
    Maps(Maps),
    /// Means with their intervals, in rows and columns.
    Intervals(Intervals),
}

impl Body {
    /// Each row has a name, and a verdict if it has objectives.
    pub fn intervals(
        rows: impl Iterator<Item = (String, Option<Verdict>)>,
        columns: Vec<Column>,
    ) -> Self {
        let (rows, verdicts) = rows.unzip();
        Self::Intervals(Intervals {
            rows,
            verdicts,
            columns,
        })
    }
}

/// Strips of several services or workloads.
#[derive(Clone, PartialEq, Debug)]
pub struct Strips {
    /// The most important first.
    pub groups: Vec<Group>,
    /// Arrows between the strips of two groups, each end with its time: cause and effect.
    pub arrows: Vec<[(usize, f64); 2]>,
}

/// The strips of one service or workload.
#[derive(Clone, PartialEq, Debug)]
pub struct Group {
    pub name: String,
    /// Whether nothing happened to it. Such groups are shown only if there is room, or nothing else to show.
    pub is_quiet: bool,
    pub strips: Vec<Plot>,
}

/// Maps with the same rows and columns.
#[derive(Clone, PartialEq, Debug)]
pub struct Maps {
    /// The names of both axes: of the rows, and of the columns.
    pub down: String,
    pub across: String,
    /// From top to bottom.
    pub rows: Vec<String>,
    /// From left to right.
    pub columns: Vec<String>,
    pub maps: Vec<Map>,
    /// The scale of colours, if colours show values.
    pub key: Option<Axis>,
}

impl Maps {
    /// The cells of all maps.
    pub fn cells(&self) -> impl Iterator<Item = &Cell> {
        self.maps
            .iter()
            .flat_map(|map| &map.cells)
            .flatten()
            .flatten()
    }
}

#[derive(Clone, PartialEq, Debug)]
pub struct Map {
    /// Its difference from the other maps; empty if there is only one.
    pub title: String,
    /// By row, then column; `None` if there is no such setting.
    pub cells: Vec<Vec<Option<Cell>>>,
    /// A vertical line for each row: 1.5 is the middle of the second column.
    pub lines: Vec<Option<f64>>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Cell {
    pub text: String,
    /// A second line, shown if there is room.
    pub more: String,
    pub color: Rgb,
    /// Whether its setting misses any objective.
    pub is_missed: bool,
}

impl Cell {
    pub fn new(text: String, more: Option<String>, color: Rgb) -> Self {
        Self {
            text,
            more: more.unwrap_or_default(),
            color,
            is_missed: false,
        }
    }
}

/// Means with their intervals. Each column has a scale of its own.
#[derive(Clone, PartialEq, Debug)]
pub struct Intervals {
    pub rows: Vec<String>,
    /// By row: whether the setting meets its objectives; `None` if it has none.
    pub verdicts: Vec<Option<Verdict>>,
    pub columns: Vec<Column>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Column {
    pub name: String,
    pub axis: Axis,
    /// The objective of the metric, if all rows have the same.
    pub target: Option<f64>,
    /// By row; `None` if nothing was measured.
    pub cells: Vec<Option<Interval>>,
}

impl Column {
    /// With an axis that includes all intervals, and the target.
    pub fn of(name: &str, unit: Unit, target: Option<f64>, cells: Vec<Option<Interval>>) -> Self {
        let ends = cells.iter().flatten().flat_map(|it| [it.low, it.high]);
        let axis = Axis::of(unit, ends.chain(target));
        Self {
            name: [name, only_if(axis.log, ", log scale")].concat(),
            axis,
            target,
            cells,
        }
    }
}

#[derive(Clone, PartialEq, Debug)]
pub struct Interval {
    pub mean: f64,
    /// Both ends equal the mean if there is no interval.
    pub low: f64,
    pub high: f64,
    pub text: String,
    pub color: Color,
    /// Whether the mark is hollow: the difference may be chance.
    pub is_hollow: bool,
}

impl Interval {
    pub fn new([low, mean, high]: [f64; 3], text: String, color: Color) -> Self {
        Self {
            mean,
            low,
            high,
            text,
            color,
            is_hollow: false,
        }
    }

    /// `None` if nothing was measured.
    pub fn of(value: Estimate, text: String, color: Color) -> Option<Self> {
        let mean = value.mean?;
        let [low, high] = [value.low, value.high].map(|end| end.unwrap_or(mean));
        Some(Self::new([low, mean, high], text, color))
    }
}
