//! Paints a plot as a part of the page. It is visible without scripts and on paper; the page also contains its
//! values as data, with which the script shows values, zooms and hides curves.
//!
//! The plot is an SVG that stretches to the available space; its labels are text of the page, which does not
//! stretch.

mod data;
pub mod trace;

use super::script::json;
use crate::chart::plot::{Band, CurveKind, MISSED, Plot, Shade, named};
use crate::chart::slide::labels::free_row;
use data::Data;
use maud::{Html, html};
use trace::trace;

/// The width and height of a plot in its own units; `curves.js` has the same values.
const WIDE: f64 = 4000.0;
const HIGH: f64 = 1000.0;
/// The number of characters of band labels that fit in a plot's width, as an estimate until the script measures
/// them.
const LETTERS: f64 = 110.0;
/// The largest number of rows of labels above a plot.
const ROWS: usize = 3;

/// The charts of a page and their data.
#[derive(Default)]
pub struct Plots {
    data: Vec<String>,
}

impl Plots {
    /// The data for the script, safe inside of `<script>`.
    pub fn data(&self) -> String {
        format!("[{}]", self.data.join(",\n"))
    }

    /// The plot with its own title.
    pub fn draw(&mut self, plot: &Plot) -> Html {
        self.titled(plot, &plot.title, &plot.about)
    }

    pub(crate) fn titled(&mut self, plot: &Plot, title: &str, about: &str) -> Html {
        let number = self.data.len();
        self.data.push(json(&Data::of(plot)));
        html! {
            figure data-plot=(number) tabindex="0" role="group" aria-label=(title) {
                figcaption {
                    (title)
                    @if !about.is_empty() { small { (about) } }
                    button.reset type="button" hidden { "whole range" }
                }
                div.keys {
                    @if !plot.y.name.is_empty() && plot.curves.iter().all(|curve| curve.name != plot.y.name) { small { (plot.y.name) } }
                    (keys(plot))
                    @for rule in &plot.rules { small { i.dash {} " " (rule.label) } }
                    @if plot.has_missed() { small { i.missed {} " " (MISSED) } }
                }
                div.frame { (area(plot, 4.0, true)) (below(plot)) }
            }
        }
    }

    /// A low strip with its name and figures at its left. In a column of strips, the first has the names of
    /// bands, and the last has the axis.
    pub(crate) fn strip(&mut self, plot: &Plot, is_first: bool, is_last: bool) -> Html {
        let number = self.data.len();
        self.data.push(json(&Data::of(plot)));
        let range = || format!("0 to {}", plot.y.format.text(plot.y.high));
        html! {
            figure.lane.last[is_last] data-plot=(number) tabindex="0" role="group" aria-label=(plot.title) {
                figcaption {
                    @if plot.curves.iter().all(|curve| curve.name != plot.title) { (plot.title) }
                    div.keys { (keys(plot)) }
                    small { @if plot.about.is_empty() { (range()) } @else { (plot.about) } }
                }
                div.frame { (area(plot, 1.0, is_first)) @if is_last { (below(plot)) } }
            }
        }
    }
}

/// The text below a plot.
fn below(plot: &Plot) -> Html {
    html! {
        div.x { @for (place, text) in plot.x.ticks(8.0) {
            span.end[plot.x.share(place) > 0.97] style=(percent("left", plot.x.share(place))) { (text) }
        } }
        @if !plot.x.name.is_empty() { div.name { (plot.x.name) } }
    }
}

/// A button for each curve that hides it.
fn keys(plot: &Plot) -> Html {
    let block = |kind| matches!(kind, CurveKind::Area | CurveKind::Stack);
    let point = |kind| matches!(kind, CurveKind::Dots | CurveKind::Cross);
    html! { @for curve in &plot.curves {
        button.key.(curve.color.class()) type="button" aria-pressed="true" title="show or hide" {
            i.dash[curve.kind == CurveKind::Dash].block[block(curve.kind)].point[point(curve.kind)] {}
            span { (curve.name) } b {}
        }
    } }
}

/// Curves, bands and grid, with their labels.
fn area(plot: &Plot, many: f64, named: bool) -> Html {
    let levels = plot.y.ticks(many);
    let labels = if named { labels(plot) } else { Vec::new() };
    let rows = labels.iter().filter_map(|label| label.3).max();
    let grid = levels
        .iter()
        .map(|(level, _)| format!("M0 {}H{WIDE}", up(plot, *level)));
    html! {
        div.plot style=[rows.map(|row| format!("--rows:{}", row + 1))] {
            svg viewBox=(format!("0 0 {WIDE} {HIGH}")) preserveAspectRatio="none" aria-hidden="true" {
                @for band in &plot.bands { (shade(plot, band)) }
                path.grid d=(grid.collect::<String>()) {}
                @for (at, curve) in plot.curves.iter().enumerate() { (trace(plot, at, curve)) }
                @for rule in &plot.rules {
                    line.rule x1="0" x2=(WIDE) y1=(up(plot, rule.y)) y2=(up(plot, rule.y)) data-y=(rule.y) {}
                }
            }
            @if !plot.has_data() { p.empty { "no data" } }
            div.bands { @for (from, label, left, row) in &labels {
                span data-x=(from) hidden[row.is_none()] style=(format!("{};--row:{}", percent("left", *left), row.unwrap_or(0))) { (label) }
            } }
            @if !plot.lane { div.y { @for (level, text) in &levels {
                span style=(percent("bottom", plot.y.share(*level))) { (text) }
            } } }
        }
    }
}

fn percent(side: &str, share: f64) -> String {
    format!("{side}:{:.2}%", share * 100.0)
}

fn shade(plot: &Plot, band: &Band) -> Html {
    let from = plot.x.share(band.from).clamp(0.0, 1.0) * WIDE;
    let to = plot.x.share(band.to).clamp(0.0, 1.0) * WIDE;
    // Very short spans must be visible, too.
    let width = (to - from).max(4.0).round();
    let (color, strength) = band.what.look();
    let is_line = matches!(band.what, Shade::Line(_));
    html! { rect.(color.class()).line[is_line] opacity=(strength) x=(from.round()) y="0" width=(width) height=(HIGH) {} }
}

/// The labels of bands: the start of the band, its name, the start of the name, and its row above the plot, or
/// `None` if there is no room.
pub fn labels(plot: &Plot) -> Vec<(f64, String, f64, Option<usize>)> {
    let mut taken = [f64::INFINITY; ROWS];
    let visible = plot
        .bands
        .iter()
        .filter(|band| plot.x.meets(band.from, band.to));
    let named = named(visible.collect()).into_iter().rev();
    let labels = named
        .filter(|(_, label)| !label.is_empty())
        .map(|(band, label)| {
            let width = label.chars().count() as f64 / LETTERS;
            let left = plot.x.share(band.from).min(1.0 - width).max(0.0);
            (
                band.from,
                label,
                left,
                free_row(&mut taken, left, left + width),
            )
        });
    let mut labels: Vec<_> = labels.collect();
    labels.reverse();
    labels
}

/// The vertical position of a value, counted from the top.
fn up(plot: &Plot, value: f64) -> f64 {
    (HIGH - plot.y.share(value).clamp(-0.2, 1.2) * HIGH).round()
}
