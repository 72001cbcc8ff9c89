//! Plots side by side, which have the same curves. The names of the curves are above all plots.

use super::bands::Bands;
use super::curves;
use super::frame::{Frame, Marks, x_count, y_width};
use super::labels::{Area, abridged, fit, widest};
use super::sheet::{Sheet, regular, stroke};
use super::theme::{HEIGHT, LABEL, LINE, MARGIN, SOFT, WIDTH, darkened};
use super::titles::{heading, is_whole_heading, name_below};
use crate::chart::plot::{Curve, CurveKind, MISSED, Plot};
use crate::units::{joined, only_if};
use paint::font::width;
use plotters::style::text_anchor::HPos;

/// The height of the titles and of the names of the curves.
const TOP: f64 = 150.0;
/// The length of the sample line before a name.
pub const SAMPLE: f64 = 70.0;

pub(super) fn draw(sheet: &Sheet<'_>, plots: &[Plot]) -> String {
    let Some(first) = plots.first() else {
        return String::new();
    };
    let names: Vec<&str> = first.curves.iter().map(|c| c.name.as_str()).collect();
    let mut top = TOP;
    if names.len() > 1 {
        for (curve, (row, x, text)) in first.curves.iter().zip(side_by_side(&names)) {
            let y = TOP - 8.0 + row as f64 * LINE;
            let color = curve.color.rgb();
            let (ends, middle) = ([(x, y), (x + 60.0, y)], (x + 30.0, y));
            match curve.pattern {
                Some(pattern) => curves::patterned(sheet, curve, pattern, &ends, &[middle]),
                None => sheet.line(ends, stroke(color, 5.0)),
            }
            let style = &regular(darkened(color), LABEL, HPos::Left);
            sheet.text((x + SAMPLE, y), &text, style);
            top = y + 44.0;
        }
    }
    // If all plots have the same x axis, its name is shown once below them.
    let shared = plots.iter().all(|plot| plot.x.name == first.x.name);
    let foot = if shared { 66.0 } else { 30.0 };
    let whole = Area::new((MARGIN, WIDTH - MARGIN), (top, HEIGHT - foot));
    let size = if plots.len() > 2 { 17.0 } else { 20.0 };
    let places = split(plots.len(), whole, (44.0, 40.0));
    let room = places[0].right - places[0].left - widest(plots.iter().map(remark), size) - 24.0;
    let titles = Vec::from_iter(plots.iter().map(|plot| &*plot.title));
    let titles = abridged(&titles, |title| is_whole_heading(title, room));
    for ((plot, place), title) in plots.iter().zip(places).zip(titles) {
        heading(sheet, (place.left, place.top), &title, room);
        panel(sheet, plot, place, size);
    }
    if shared {
        let span = (whole.left, whole.right);
        name_below(sheet, &first.x.name, span, whole.bottom - 24.0);
    }
    if plots.iter().any(Plot::has_missed) {
        let is_dashed = |curve: &Curve| curve.kind != CurveKind::Dots && curve.pattern.is_none();
        let marks = if first.curves.iter().any(is_dashed) {
            "×, dashed"
        } else {
            "×"
        };
        return format!("{marks}: {MISSED}");
    }
    String::new()
}

/// What is beside the title of a plot: its objective, if it has one, and a scale that is not linear.
fn remark(plot: &Plot) -> String {
    let about = plot.rules.first().map_or(&plot.about, |rule| &rule.label);
    joined(&[about.as_str(), only_if(plot.y.log, "log scale")], " · ")
}

fn panel(sheet: &Sheet<'_>, plot: &Plot, place: Area, size: f64) {
    const TICKS: usize = 5;
    let inner = Area {
        left: place.left + y_width(&plot.y, TICKS, size),
        top: place.top + LINE + 8.0,
        right: place.right,
        bottom: place.bottom - 16.0 - size,
    };

    sheet.text(
        (place.right, place.top),
        &remark(plot),
        &regular(SOFT, size, HPos::Right),
    );
    if !plot.bands.is_empty() {
        Bands::of(sheet, plot.bands.iter(), &plot.x, (inner.left, inner.right)).shade(
            sheet,
            inner.top,
            inner.bottom,
        );
    }
    let mut frame = Frame::new(sheet, &plot.x, &plot.y, inner);
    frame.y_axis(TICKS, size, Marks::Grid);
    frame.x_axis(x_count(inner.right - inner.left, size), size, Marks::Ticks);
    curves::draw(sheet, &mut frame, plot);
}

/// The row, position and text of each name, with room for its sample line. There are at most two rows; names
/// are shortened if they need more.
pub fn side_by_side(names: &[&str]) -> Vec<(usize, f64, String)> {
    let mut entries = Vec::new();
    for longest in [f64::INFINITY, 400.0, 300.0, 220.0, 160.0, 120.0, 90.0] {
        entries.clear();
        let (mut row, mut x) = (0, MARGIN);
        for name in names {
            let text = fit(name, LABEL, longest.min(WIDTH - 2.0 * MARGIN - SAMPLE));
            let wide = SAMPLE + width(&text, LABEL);
            if x + wide > WIDTH - MARGIN {
                (row, x) = (row + 1, MARGIN);
            }
            entries.push((row, x, text));
            x += wide + 30.0;
        }
        if row < 2 {
            break;
        }
    }
    entries
}

/// Divides an area into `count` equal areas, row by row, with gaps between them. Of all arrangements, the one
/// is chosen whose areas are closest to the shape of a slide.
pub fn split(count: usize, whole: Area, (across, down): (f64, f64)) -> Vec<Area> {
    let (wide, high) = (whole.right - whole.left, whole.bottom - whole.top);
    let size = |columns: usize| {
        let rows = count.div_ceil(columns);
        (
            (wide - across * (columns - 1) as f64) / columns as f64,
            (high - down * (rows - 1) as f64) / rows as f64,
        )
    };
    let unlike = |columns: &usize| {
        let (wide, high) = size(*columns);
        let empty = (columns * count.div_ceil(*columns) - count) as f64;
        (wide.max(1.0) / high.max(1.0) / 1.5).ln().abs() + 0.25 * empty
    };
    let columns = (1..=count.max(1))
        .min_by(|a, b| unlike(a).total_cmp(&unlike(b)))
        .unwrap_or(1);
    let (wide, high) = size(columns);
    let place = |at: usize| {
        let left = whole.left + (at % columns) as f64 * (wide + across);
        let top = whole.top + (at / columns) as f64 * (high + down);
        Area::new((left, left + wide), (top, top + high))
    };
    (0..count).map(place).collect()
}
