//! A rectangle of a slide with two axes, as a chart of plotters: it places values, and draws the grid, the labels of the
//! axes and series.

use super::labels::{Area, widest};
use super::sheet::{Pixel, Sheet, drawn, fine, point, regular, stroke};
use super::theme::{GRID, HEIGHT, SOFT, WIDTH};
use crate::chart::plot::Axis;
use crate::chart::plot::axis::extent;
use paint::FINENESS;
use paint::canvas::Canvas;
use paint::font::width;
use plotters::coord::ranged1d::{DefaultFormatting, KeyPointHint};
use plotters::coord::types::RangedCoordf64;
use plotters::element::{Drawable, PointCollection};
use plotters::prelude::*;
use plotters::style::text_anchor::HPos;
use sorted::Order;
use std::ops::Range;

/// The smallest space between two labels of an axis.
const PADDING: f64 = 10.0;
/// The length of a tick. Its label is twice as far from the axis.
const TICK: f64 = 6.0;

/// A value of the x axis and one of the y axis.
pub(super) type Values = (f64, f64);

/// The rectangle in which data are drawn. Values outside of its ranges are put at its edges.
pub struct Frame<'a> {
    chart: ChartContext<'a, &'a mut Canvas, Cartesian2d<Axis, Axis>>,
    pub(super) place: Area,
}

impl<'a> Frame<'a> {
    /// Draws nothing yet.
    pub fn new(sheet: &Sheet<'a>, x: &Axis, y: &Axis, place: Area) -> Self {
        // Labels may take all that is left of the frame, and below it.
        let size = point((place.right, HEIGHT - place.top));
        let area = sheet.0.clone().shrink(point((0.0, place.top)), size);
        let chart = ChartBuilder::on(&area)
            .y_label_area_size(fine(place.left))
            .x_label_area_size(fine(HEIGHT - place.bottom))
            .build_cartesian_2d(x.clone(), y.clone());
        Self {
            chart: drawn(chart),
            place,
        }
    }

    /// Where these values are on the sheet.
    pub fn at(&self, values: Values) -> Pixel {
        let (x, y) = self.chart.backend_coord(&values);
        (f64::from(x) / FINENESS, f64::from(y) / FINENESS)
    }

    /// Where a value of the x axis is.
    pub(super) fn x(&self, value: f64) -> f64 {
        self.at((value, self.y_range().start)).0
    }

    /// Where a value of the y axis is.
    pub(super) fn y(&self, value: f64) -> f64 {
        self.at((self.x_range().start, value)).1
    }

    pub(super) fn x_range(&self) -> Range<f64> {
        self.chart.x_range()
    }

    pub(super) fn y_range(&self) -> Range<f64> {
        self.chart.y_range()
    }

    /// Draws a series of plotters.
    pub(super) fn draw<E>(&mut self, series: impl IntoIterator<Item = E>)
    where
        E: Drawable<&'a mut Canvas>,
        for<'b> &'b E: PointCollection<'b, Values>,
    {
        drawn(self.chart.draw_series::<_, E, E, _>(series));
    }

    /// Draws a dashed line.
    pub fn dashes(&mut self, line: Vec<Values>, style: ShapeStyle) {
        let dashes = DashedLineSeries::new(line, fine(9.0), fine(8.0), style);
        drawn(self.chart.draw_series(dashes));
    }

    /// Marks about `many` values of the y axis, with labels at the left.
    pub(super) fn y_axis(&mut self, many: usize, size: f64, marks: Marks) {
        let mut ticks = self.chart.as_coord_spec().y_spec().ticks(many as f64);
        // A log scale may have more ticks than a low frame has room for.
        ticks.dedup_by(|next, last| (self.y(next.0) - self.y(last.0)).abs() < 0.8 * size);
        let label = |value: &f64| label(&ticks, *value);
        let mut mesh = self.chart.configure_mesh();
        mesh.disable_x_mesh().disable_x_axis();
        mesh.y_labels(many).y_label_formatter(&label);
        marks.draw(mesh, size);
    }

    /// Marks about `many` values of the x axis, with labels below.
    pub(super) fn x_axis(&mut self, many: usize, size: f64, marks: Marks) {
        let mut ticks = self.chart.as_coord_spec().x_spec().ticks(many as f64);
        // plotters draws every label, also one that lies on its neighbour or crosses the edge of the sheet.
        // Zero has priority, unless it lies between two ends: alone, it would show no scale.
        let is_around_zero = ticks.first().is_some_and(|(value, _)| *value < 0.0);
        let (lowest, highest) = extent(ticks.iter().map(|(value, _)| *value));
        ticks.order_by_key(|(value, _)| {
            (
                !(is_around_zero && [lowest, highest].contains(value)),
                *value != 0.0,
            )
        });
        let mut taken: Vec<(f64, f64)> = Vec::new();
        ticks.retain(|(value, text)| {
            let (middle, half) = (self.x(*value), width(text, size) / 2.0);
            let (from, to) = (middle - half, middle + half);
            let is_apart =
                |other: &(f64, f64)| to + PADDING <= other.0 || other.1 + PADDING <= from;
            let fits = from >= 0.0 && to <= WIDTH && taken.iter().all(is_apart);
            if fits {
                taken.push((from, to));
            }
            fits
        });
        let label = |value: &f64| label(&ticks, *value);
        let mut mesh = self.chart.configure_mesh();
        mesh.disable_y_mesh().disable_y_axis();
        mesh.x_labels(many).x_label_formatter(&label);
        marks.draw(mesh, size);
    }
}

/// What shows the values of an axis, apart from their labels.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Marks {
    /// Lines across the frame.
    Grid,
    /// A line along the edge of the frame, with ticks.
    Ticks,
    Nothing,
}

impl Marks {
    fn draw(
        self,
        mut mesh: plotters::chart::MeshStyle<'_, '_, Axis, Axis, &mut Canvas>,
        size: f64,
    ) {
        let only = |marks: Self, style| {
            if self == marks {
                style
            } else {
                TRANSPARENT.into()
            }
        };
        mesh.bold_line_style(only(Self::Grid, stroke(GRID, 1.5)))
            .axis_style(only(Self::Ticks, stroke(SOFT, 2.0)))
            .set_all_tick_mark_size(fine(TICK))
            .label_style(regular(SOFT, size, HPos::Center));
        drawn(mesh.draw());
    }
}

fn label(ticks: &[(f64, String)], value: f64) -> String {
    let tick = ticks.iter().find(|(at, _)| *at == value);
    tick.map(|(_, text)| text.clone()).unwrap_or_default()
}

/// plotters places the values; which of them are marked is the same as on a page.
impl Ranged for Axis {
    type FormatOption = DefaultFormatting;
    type ValueType = f64;

    fn map(&self, value: &f64, ends: (i32, i32)) -> i32 {
        // plotters would draw NaN at the start of the axis.
        debug_assert!(
            !value.is_nan() && self.low < self.high,
            "{value} has no place on {self:?}"
        );
        let value = value.max(self.low).min(self.high);
        if self.log {
            LogCoord::from(self.range().log_scale()).map(&value, ends)
        } else {
            RangedCoordf64::from(self.range()).map(&value, ends)
        }
    }

    fn key_points<Hint: KeyPointHint>(&self, hint: Hint) -> Vec<f64> {
        if hint.weight().allow_light_points() {
            return Vec::new();
        }
        let ticks = self.ticks(hint.bold_points() as f64);
        ticks.into_iter().map(|(value, _)| value).collect()
    }

    fn range(&self) -> Range<f64> {
        self.low..self.high
    }
}

/// The width of the labels at the left of a frame.
pub(super) fn y_width(y: &Axis, many: usize, size: f64) -> f64 {
    let ticks = y.ticks(many as f64);
    widest(ticks.iter().map(|(_, text)| text), size) + 2.0 * TICK + 2.0
}

/// The number of labels of this size that fit on an x axis.
pub(super) fn x_count(room: f64, size: f64) -> usize {
    (room / (size * 5.0)).clamp(2.0, 10.0) as usize
}
