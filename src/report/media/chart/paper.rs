//! Draws a plot as a figure for one column of a paper: an SVG without a title, in which text is text, the names of the
//! axes have the units, intervals are error bars, and lines differ in their dashes and markers.

use super::plot::{Axis, Color, Curve, CurveKind, Pattern, Plot};
use super::slide::labels::{Area, fit, widest};
use crate::words::shorten::broken;
use crate::words::shorten::clean;
use itertools::Itertools;
use maud::{Html, html};
use paint::font::width;

/// All lengths are in points. 3.33 inches fit a column of ACM's and of IEEE's templates.
const WIDTH: f64 = 240.0;
/// The height of the rectangle with the data.
const FRAME_HEIGHT: f64 = 115.0;
const TEXT_SIZE: f64 = 8.0;
/// The reader's font may be this much wider than the one that is measured.
const FONT_RESERVE: f64 = 1.06;
const LINE_HEIGHT: f64 = 11.0;
const MARGIN: f64 = 3.0;
const TICK_LENGTH: f64 = 2.5;
const TICK_COUNT: f64 = 6.0;
const MARKER_RADIUS: f64 = 2.0;
/// The length of the sample of a line in the legend.
const SAMPLE_LENGTH: f64 = 20.0;
/// About so many letters fit a line of the legend.
const LEGEND_LETTERS: usize = 54;
/// With more points than this, markers and error bars would hide a line: only some of its points get them.
const MAX_MARKERS: usize = 24;
/// So many panels below each other fit a page. More stand in two columns.
const MAX_ROWS: usize = 4;
/// The darkest come first, as they print best.
const COLORS: [Color; 8] = [
    Color::Black,
    Color::Vermilion,
    Color::Blue3,
    Color::Green,
    Color::Pink,
    Color::Brown,
    Color::Ochre,
    Color::Grey,
];

type Point = (f64, f64);

/// What a figure shows.
#[derive(Clone, PartialEq, Debug)]
pub struct Figure {
    /// Plots below each other, with the same axes and lines. The `about` of the first is what a caption must say, and
    /// becomes the description of the file.
    pub panels: Vec<Plot>,
    /// The name of what differs between its lines.
    pub legend: String,
    /// Whether the values of x are names. Each then has a row, and the values of y run across.
    pub has_rows: bool,
}

/// An axis as it is labelled.
struct Scale<'a> {
    axis: &'a Axis,
    ticks: Vec<(f64, String)>,
    name: String,
}

impl<'a> Scale<'a> {
    fn of_numbers(axis: &'a Axis) -> Self {
        let (bare, unit) = axis.bare_ticks(TICK_COUNT);
        let (ticks, name) = match &axis.name {
            name if unit.is_empty() || name.ends_with(&format!("({unit})")) => (bare, name.clone()),
            // The user's label has other brackets, so the ticks keep the unit.
            name if name.ends_with(')') => (axis.ticks(TICK_COUNT), name.clone()),
            name => (bare, format!("{name} ({unit})")),
        };
        Self { axis, ticks, name }
    }

    fn of_rows(axis: &'a Axis) -> Self {
        let label = |(row, name): &(f64, String)| (*row, fit(name, TEXT_SIZE, WIDTH / 2.0));
        Self {
            axis,
            ticks: axis.marks.iter().map(label).collect(),
            name: axis.name.clone(),
        }
    }
}

/// A figure with its measures.
struct Layout<'a> {
    figure: &'a Figure,
    plot: &'a Plot,
    across: &'a Scale<'a>,
    up: &'a Scale<'a>,
    frame: Area,
}

impl Figure {
    /// As many figures as it takes for each to fit a page.
    pub fn pages(&self) -> Vec<Self> {
        let page = |panels: &[Plot]| {
            let mut panels = panels.to_vec();
            panels[0].about.clone_from(&self.panels[0].about);
            Self {
                panels,
                legend: self.legend.clone(),
                has_rows: self.has_rows,
            }
        };
        self.panels.chunks(2 * MAX_ROWS).map(page).collect()
    }

    pub fn svg(&self) -> String {
        let Plot { x, y, curves, .. } = &self.panels[0];
        let (across, up, frame_height) = if self.has_rows {
            let row_height = LINE_HEIGHT.max(5.0 * curves.len() as f64) + 3.0;
            let rows = row_height * x.marks.len() as f64;
            let height = rows.max(width(&x.name, TEXT_SIZE).min(FRAME_HEIGHT));
            (Scale::of_numbers(y), Scale::of_rows(x), height)
        } else {
            (Scale::of_numbers(x), Scale::of_numbers(y), FRAME_HEIGHT)
        };
        let (legend, below_legend) = self.legend();
        let has_titles = self.panels.len() > 1;
        let top = below_legend + if has_titles { LINE_HEIGHT } else { 0.0 };
        let labels = widest(up.ticks.iter().map(|(_, label)| label), TEXT_SIZE);
        let left = MARGIN + LINE_HEIGHT + labels + 2.0 * TICK_LENGTH;
        let overhang = widest(across.ticks.last().iter().map(|tick| &tick.1), TEXT_SIZE) / 2.0;
        let frame = Area::new((left, WIDTH - MARGIN - overhang), (top, top + frame_height));
        let height = (frame.bottom + 2.0 * LINE_HEIGHT + 2.0 * MARGIN).ceil();
        let pitch = height - below_legend + MARGIN;
        let columns = self.panels.len().div_ceil(MAX_ROWS).min(2);
        let total = (height + pitch * (self.panels.len().div_ceil(columns) - 1) as f64).ceil();
        let whole = WIDTH * columns as f64;
        let (across, up) = (&across, &up);
        let svg = html! {
            svg xmlns="http://www.w3.org/2000/svg" width={ (whole) "pt" } height={ (total) "pt" }
                viewBox={ "0 0 " (whole) " " (total) } role="img" font-family="Helvetica, Arial, sans-serif" font-size=(TEXT_SIZE) {
                title { (clean(&y.name)) }
                desc { (clean(&self.panels[0].about)) }
                rect width="100%" height="100%" fill="#fff" {}
                @for (number, plot) in self.panels.iter().enumerate() {
                    @let layout = Layout { figure: self, plot, across, up, frame };
                    g transform=[(number > 0).then(|| format!("translate({} {})", WIDTH * (number % columns) as f64, pitch * (number / columns) as f64))] {
                        @if has_titles { (text((left, top - TEXT_SIZE), "start", &fit(&plot.title, TEXT_SIZE, WIDTH - left))) }
                        (layout.axes(height))
                        @for (index, curve) in plot.curves.iter().enumerate() { (layout.curve(look(index, curve), curve)) }
                    }
                }
                (legend)
            }
        };
        svg.into_string() + "\n"
    }

    /// The legend above the frame, and the top of the frame.
    fn legend(&self) -> (Html, f64) {
        let Plot { curves, rules, .. } = &self.panels[0];
        let (mut x, mut y) = (MARGIN, MARGIN + TEXT_SIZE / 2.0);
        let mut entries = Vec::new();
        let mut place = |name: &str, sample: f64| {
            let name = fit(name, TEXT_SIZE, WIDTH - 2.0 * MARGIN - sample);
            let length = sample + width(&name, TEXT_SIZE) * FONT_RESERVE;
            if x > MARGIN && x + length > WIDTH - MARGIN {
                (x, y) = (MARGIN, y + LINE_HEIGHT);
            }
            x += length + 6.0;
            let start = x - length - 6.0;
            ((start, y), text((start + sample, y), "start", &name))
        };
        if curves.len() > 1 {
            for line in broken(&format!("{}:", self.legend), LEGEND_LETTERS).lines() {
                entries.push(place(line, 0.0).1);
            }
            for (index, curve) in curves.iter().enumerate() {
                let ((x, y), name) = place(&curve.name, SAMPLE_LENGTH + 2.0);
                let line = vec![(x, y), (x + SAMPLE_LENGTH, y)];
                let lines = Vec::from_iter((curve.kind != CurveKind::Dots).then_some(line));
                let sample = series(
                    look(index, curve),
                    &lines,
                    &[],
                    &[(x + SAMPLE_LENGTH / 2.0, y)],
                );
                entries.push(html! { (sample) (name) });
            }
        }
        for rule in rules {
            let ((x, y), name) = place(&rule.label, SAMPLE_LENGTH + 2.0);
            entries.push(html! { (target([(x, y), (x + SAMPLE_LENGTH, y)])) (name) });
        }
        let top = y + if entries.is_empty() {
            0.0
        } else {
            LINE_HEIGHT + MARGIN
        };
        (
            html! { g #legend { @for entry in entries { (entry) } } },
            top,
        )
    }
}

impl Layout<'_> {
    fn left_of(&self, value: f64) -> f64 {
        let Area { left, right, .. } = self.frame;
        left + (right - left) * self.across.axis.share(value).clamp(0.0, 1.0)
    }

    /// Numbers rise upwards, and rows are read downwards.
    fn top_of(&self, value: f64) -> f64 {
        let Area { top, bottom, .. } = self.frame;
        let length = (bottom - top) * self.up.axis.share(value).clamp(0.0, 1.0);
        if self.figure.has_rows {
            top + length
        } else {
            bottom - length
        }
    }

    fn point(&self, x: f64, y: f64) -> Point {
        let (across, up) = if self.figure.has_rows { (y, x) } else { (x, y) };
        (self.left_of(across), self.top_of(up))
    }

    fn axes(&self, height: f64) -> Html {
        let Area {
            left,
            top,
            right,
            bottom,
        } = self.frame;
        let (middle, half_way) = self.frame.middle();
        let Plot { x, rules, .. } = self.plot;
        let levels = Vec::from_iter(
            self.up
                .ticks
                .iter()
                .map(|(value, label)| (self.top_of(*value), label)),
        );
        let mut columns = Vec::from_iter(
            self.across
                .ticks
                .iter()
                .map(|(value, label)| (self.left_of(*value), label)),
        );
        columns.dedup_by(|(next, label), (last, before)| {
            *next - *last < (width(label, TEXT_SIZE) + width(before, TEXT_SIZE)) / 2.0 + MARGIN
        });
        let grid = levels.iter().map(|(y, _)| vec![(left, *y), (right, *y)]);
        let mut lines = vec![vec![(left, top), (left, bottom), (right, bottom)]];
        lines.extend(
            levels
                .iter()
                .map(|(y, _)| vec![(left - TICK_LENGTH, *y), (left, *y)]),
        );
        lines.extend(
            columns
                .iter()
                .map(|(x, _)| vec![(*x, bottom), (*x, bottom + TICK_LENGTH)]),
        );
        // A long name may use the whole side of the figure.
        let name_at = |name: &str, wanted: f64, side: f64| {
            let name = fit(name, TEXT_SIZE, side - 2.0 * MARGIN);
            let half = width(&name, TEXT_SIZE) / 2.0 + MARGIN;
            (wanted.min(side - half).max(half), name)
        };
        let (middle, across) = name_at(&self.across.name, middle, WIDTH);
        let (half_way, up) = name_at(&self.up.name, half_way, height);
        html! { g.axes {
            path d=(path(&Vec::from_iter(grid))) fill="none" stroke="#ddd" stroke-width="0.4" {}
            path d=(path(&lines)) fill="none" stroke="#000" stroke-width="0.6" {}
            @for rule in rules { (target([x.low, x.high].map(|end| self.point(end, rule.y)))) }
            @for (y, label) in levels { (text((left - 2.0 * TICK_LENGTH, y), "end", label)) }
            @for (x, label) in columns { (text((x, bottom + TEXT_SIZE), "middle", label)) }
            (text((middle, bottom + TEXT_SIZE + LINE_HEIGHT + 1.0), "middle", &across))
            g transform="rotate(-90)" { (text((-half_way, MARGIN + TEXT_SIZE / 2.0), "middle", &up)) }
        } }
    }

    fn curve(&self, index: usize, curve: &Curve) -> Html {
        let (plot, has_rows) = (self.plot, &self.figure.has_rows);
        // The series of a row lie below each other.
        let count = plot.curves.len() as f64;
        let shift = if *has_rows {
            0.8 * ((index as f64 + 0.5) / count - 0.5)
        } else {
            0.0
        };
        let point = |at: usize, y: f64| self.point(curve.place(at, plot.window) + shift, y);
        let all = Vec::from_iter(0..curve.y.len());
        let runs = Vec::from_iter(all.split(|at| !curve.y[*at].is_finite()));
        let means = |run: &[usize]| Vec::from_iter(run.iter().map(|at| point(*at, curve.y[*at])));
        let is_line = curve.kind != CurveKind::Dots;
        let lines = Vec::from_iter(
            runs.iter()
                .filter(|run| is_line && run.len() > 1)
                .map(|run| means(run)),
        );
        let step = if is_line {
            all.len().div_ceil(MAX_MARKERS).max(1)
        } else {
            1
        };
        let marked = Vec::from_iter(
            runs.iter()
                .flat_map(|run| run.iter().copied().step_by(step)),
        );
        let mut bars = Vec::new();
        for (at, interval) in marked.iter().cartesian_product(&curve.interval) {
            let ends = [interval.low[*at], interval.high[*at]];
            let (dx, dy) = if *has_rows { (0.0, 1.5) } else { (1.5, 0.0) };
            bars.push(ends.map(|end| point(*at, end)).to_vec());
            // An interval that leaves the frame has no cap there.
            let shown = ends.into_iter().filter(|end| plot.y.meets(*end, *end));
            bars.extend(
                shown
                    .map(|end| point(*at, end))
                    .map(|(x, y)| vec![(x - dx, y - dy), (x + dx, y + dy)]),
            );
        }
        series(index, &lines, &bars, &means(&marked))
    }
}

/// The number of a curve's colour and marker: that of its pattern, or else its position.
fn look(index: usize, curve: &Curve) -> usize {
    curve.pattern.map_or(index, |pattern| pattern.0)
}

/// The lines, error bars and markers of a series, as one group.
fn series(index: usize, lines: &[Vec<Point>], bars: &[Vec<Point>], points: &[Point]) -> Html {
    let (pattern, rgb) = (Pattern(index), COLORS[index % COLORS.len()].rgb());
    let color = format!("#{:02x}{:02x}{:02x}", rgb.0, rgb.1, rgb.2);
    let marker = |point: &Point| path(&[pattern.marker(*point, MARKER_RADIUS)]) + "z";
    html! { g fill="none" stroke=(color) stroke-width="0.6" {
        @if !bars.is_empty() { path.intervals d=(path(bars)) {} }
        @if !lines.is_empty() {
            path d=(path(lines)) stroke-width="1" stroke-linejoin="round"
                stroke-dasharray=[pattern.dashes().map(|[dash, gap]| format!("{dash} {}", gap - 1.0))] {}
        }
        path d=(points.iter().map(marker).join("")) fill=[pattern.is_filled().then_some(&color)] {}
    } }
}

/// The line of an SLO.
fn target(ends: [Point; 2]) -> Html {
    html! { path d=(path(&[ends.to_vec()])) stroke="#777" stroke-width="0.7" stroke-dasharray="5 1.5 1 1.5" {} }
}

fn path(lines: &[Vec<Point>]) -> String {
    let points = |line: &Vec<Point>| line.iter().map(|(x, y)| format!("{x:.2} {y:.2}")).join(" ");
    lines
        .iter()
        .map(|line| format!("M{}", points(line)))
        .collect()
}

/// A line of text whose middle is at the height of the point.
fn text((x, y): Point, anchor: &str, words: &str) -> Html {
    let baseline = y + 0.35 * TEXT_SIZE;
    html! { text x=(format!("{x:.1}")) y=(format!("{baseline:.1}")) text-anchor=(anchor) { (words) } }
}
