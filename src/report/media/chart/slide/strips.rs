//! Low strips above each other on one axis of time, with names at the left, figures at the right, and arrows
//! from causes to effects.

use super::bands::Bands;
use super::curves;
use super::frame::{Frame, Marks, x_count};
use super::labels::{Area, widest};
use super::sheet::{Sheet, faint, fill, regular, stroke};
use super::theme::{GRID, HEIGHT, LABEL, MARGIN, SOFT, TEXT, WIDTH, darkened};
use super::titles::{FOOT, HEAD, heading, name_below};
use crate::chart::picture::{Group, Strips};
use crate::chart::plot::Plot;
use paint::font::width;
use plotters::style::text_anchor::HPos;

/// The smallest and largest height of a strip.
const LOWEST: f64 = 22.0;
const FULL: f64 = 44.0;
const TALLEST: f64 = 110.0;
/// The space between two strips, and between two groups.
const GAP: f64 = 5.0;
const GROUP_GAP: f64 = 14.0;
/// The largest width of group names.
const WIDEST_NAME: f64 = 380.0;
/// The text size of the strips' names and figures.
const SMALL: f64 = 17.0;

/// Draws the strips, and returns a text about the groups that did not fit.
pub(super) fn draw(sheet: &Sheet<'_>, strips: &Strips) -> String {
    // The frame is higher than usual, as no axis has its name above it.
    let top = HEAD - 30.0;
    let shown = chosen(&strips.groups, HEIGHT - FOOT - top - 40.0);
    let all: Vec<&Plot> = shown.iter().flat_map(|group| &group.strips).collect();
    let Some(first) = all.first() else {
        return String::new();
    };
    let names = shown.iter().map(|group| width(&group.name, LABEL) * 1.06);
    let mut left = MARGIN + names.fold(0.0, f64::max).min(WIDEST_NAME) + 24.0;
    // If all strips show the same measure, their names are left out.
    let named = all.iter().any(|strip| strip.title != first.title);
    if named {
        left += widest(all.iter().map(|strip| &strip.title), SMALL) + 12.0;
    } else {
        left += width(&top_of(first), SMALL) + 8.0;
    }
    let right = WIDTH - MARGIN - widest(all.iter().map(|strip| &strip.about), SMALL) - 12.0;
    let bands = Bands::of(sheet, first.bands.iter(), &first.x, (left, right));
    let top = top + bands.height();
    let room = HEIGHT - FOOT - top;
    let gap = if strips.arrows.is_empty() {
        GROUP_GAP
    } else {
        // Arrows need space between the groups.
        0.35 * (room / shown.len() as f64).min(TALLEST * 1.5)
    };
    let gaps = used(&shown, 0.0, gap);
    let tall = ((room - gaps) / all.len() as f64).min(TALLEST);
    let bottom = top + used(&shown, tall, gap);
    bands.name(sheet, top);
    bands.shade(sheet, top, bottom);
    let mut edges = Vec::new();
    let mut y = top;
    for group in &shown {
        let start = y;
        heading(sheet, (MARGIN, y + tall / 2.0), &group.name, WIDEST_NAME);
        for strip in &group.strips {
            let place = Area::new((left, right), (y, y + tall));
            draw_strip(sheet, strip, place, named);
            y += tall + GAP;
        }
        edges.push((start, y - GAP));
        y += gap - GAP;
    }
    let whole = Area::new((left, right), (top, bottom));
    let mut frame = Frame::new(sheet, &first.x, &first.y, whole);
    for [(from, began), (to, reached)] in &strips.arrows {
        let (Some(below), Some(above)) = (edges.get(*from), edges.get(*to)) else {
            continue;
        };
        let (from_y, to_y) = if below.0 > above.0 {
            (below.0, above.1)
        } else {
            (below.1, above.0)
        };
        arrow(sheet, (frame.x(*began), from_y), (frame.x(*reached), to_y));
    }
    frame.x_axis(x_count(right - left, LABEL), LABEL, Marks::Ticks);
    name_below(sheet, &first.x.name, (left, right), bottom);
    match strips.groups.len() - shown.len() {
        0 => String::new(),
        more => format!("{more} more, less affected"),
    }
}

/// The first groups that fit; quiet ones are included only if the strips stay high enough.
fn chosen(groups: &[Group], room: f64) -> Vec<&Group> {
    let mut shown = Vec::new();
    for group in groups {
        shown.push(group);
        let least = if group.is_quiet { FULL } else { LOWEST };
        if used(&shown, least, GROUP_GAP) > room {
            shown.pop();
            break;
        }
    }
    shown
}

/// The height of all strips with the gaps between them, for strips of the height `tall`.
fn used(groups: &[&Group], tall: f64, gap: f64) -> f64 {
    let of = |group: &&Group| group.strips.len() as f64 * (tall + GAP) - GAP + gap;
    groups.iter().map(of).sum::<f64>() - gap
}

/// The label of the upper end of its scale.
fn top_of(strip: &Plot) -> String {
    strip.y.format.text(strip.y.high)
}

fn draw_strip(sheet: &Sheet<'_>, strip: &Plot, place: Area, named: bool) {
    let mut frame = Frame::new(sheet, &strip.x, &strip.y, place);
    let (_, middle) = place.middle();
    if let (true, Some(curve)) = (named, strip.curves.first()) {
        let color = darkened(curve.color.rgb());
        let at = (place.left - 12.0, middle);
        sheet.text(at, &strip.title, &regular(color, SMALL, HPos::Right));
    }
    for curve in &strip.curves {
        curves::area(&mut frame, curve, strip.window, 0.85);
    }
    if !named && place.bottom - place.top >= FULL {
        let scale = &regular(SOFT, SMALL, HPos::Right);
        sheet.line(
            [(place.left, place.top), (place.right, place.top)],
            stroke(GRID, 1.0),
        );
        sheet.text((place.left - 8.0, place.top), &top_of(strip), scale);
        sheet.text((place.left - 8.0, place.bottom), "0", scale);
    }
    let floor = [(place.left, place.bottom), (place.right, place.bottom)];
    sheet.line(floor, stroke(GRID, 1.5));
    let soft = &regular(SOFT, SMALL, HPos::Left);
    sheet.text((place.right + 12.0, middle), &strip.about, soft);
}

fn arrow(sheet: &Sheet<'_>, from: (f64, f64), to: (f64, f64)) {
    const HEAD: f64 = 9.0;
    sheet.line([from, to], faint(TEXT, 2.0, 0.85));
    sheet.dot(from, 3.5, TEXT);
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let length = dx.hypot(dy).max(1e-9);
    let (dx, dy) = (dx / length * HEAD, dy / length * HEAD);
    let side = |sign: f64| {
        let x = to.0 - dx * 1.3 - sign * dy * 0.6;
        (x, to.1 - dy * 1.3 + sign * dx * 0.6)
    };
    sheet.triangle([to, side(1.0), side(-1.0)], fill(TEXT, 0.95));
}
