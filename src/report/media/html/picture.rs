//! Paints charts as parts of the page, from the same descriptions as slides.

use super::plot::Plots;
use super::verdict_mark;
use crate::chart::Picture;
use crate::chart::picture::{Body, Cell, Column, Group, Interval, Intervals, Map, Maps};
use crate::chart::plot::MISSED;
use maud::{Html, html};
use paint::color::{Rgb, WHITE};

/// The largest number of groups of strips that are shown unfolded.
const MAX_GROUPS: usize = 12;
/// Maps with more columns than this have narrower columns.
const TIGHT: usize = 12;
pub const BLACK: Rgb = Rgb(0, 0, 0);

/// Draws charts below each other. Strips that several of them have, such as the load, are drawn once.
pub fn draw<'a>(pictures: impl IntoIterator<Item = &'a Picture>, plots: &mut Plots) -> Html {
    let mut known: Vec<&str> = Vec::new();
    html! { @for picture in pictures { @match &picture.body {
        Body::Column(all) => @for (at, plot) in all.iter().enumerate() {
            @if at == 0 { (plots.titled(plot, &picture.title, &picture.about)) }
            @else if !plot.lane { (plots.draw(plot)) }
            @else if !known.contains(&&*plot.title) {
                ({ known.push(&plot.title); plots.strip(plot, false, false) })
            }
        },
        Body::Panels(all) => {
            (head(picture))
            div.pair { @for plot in all { (plots.draw(plot)) } }
        },
        Body::Strips(strips) => { (head(picture)) (groups(&strips.groups, plots)) },
        Body::Maps(maps) => {
            (head(picture))
            @for map in &maps.maps { (table(maps, map)) }
            @if maps.cells().any(|cell| cell.is_missed) { p.about { "✗ " (MISSED) } }
        },
        Body::Intervals(all) => { (head(picture)) (intervals(all)) },
    } } }
}

fn head(picture: &Picture) -> Html {
    html! { h3 { (picture.title) } p.about { (picture.about) } }
}

fn groups(groups: &[Group], plots: &mut Plots) -> Html {
    let any = groups.iter().any(|group| !group.is_quiet);
    let shown = groups.iter().take(MAX_GROUPS);
    let shown = shown.take_while(|group| !any || !group.is_quiet).count();
    let (shown, folded) = groups.split_at(shown);
    let mut draw = |groups: &[Group]| {
        let count: usize = groups.iter().map(|group| group.strips.len()).sum();
        let mut at = 0_usize;
        html! { @for group in groups {
            h4 { (group.name) }
            @for strip in &group.strips { ({ at += 1; plots.strip(strip, at == 1, at == count) }) }
        } }
    };
    html! { div.strips {
        (draw(shown))
        @if !folded.is_empty() {
            details { summary { (folded.len()) " more, less affected" } (draw(folded)) }
        }
    } }
}

fn table(maps: &Maps, map: &Map) -> Html {
    html! {
        figure {
            @if !map.title.is_empty() { figcaption { (map.title) } }
            div.scroll { table.heat.tight[maps.columns.len() > TIGHT] {
                thead {
                    tr { th {} th.across colspan=(maps.columns.len()) { (maps.across) } }
                    tr { th scope="col" { (maps.down) } @for column in &maps.columns { th scope="col" { (column) } } }
                }
                tbody { @for (at, (row, cells)) in maps.rows.iter().zip(&map.cells).enumerate() {
                    // The line is at the border between two columns.
                    @let line = map.lines.get(at).copied().flatten().map(|at| at.round() as usize);
                    tr { th scope="row" { (row) } @for (at, cell) in cells.iter().enumerate() {
                        @match cell {
                            Some(cell) => td.line[line == Some(at)] style=(paint(cell)) title=(cell.more) { @if cell.is_missed { "✗ " } (cell.text) },
                            None => td {},
                        }
                    } }
                } }
            } }
        }
    }
}

fn paint(cell: &Cell) -> String {
    let Rgb(red, green, blue) = cell.color;
    let color = if BLACK.contrast(cell.color) > WHITE.contrast(cell.color) {
        "#000"
    } else {
        "#fff"
    };
    format!("background:#{red:02x}{green:02x}{blue:02x};color:{color}")
}

fn intervals(all: &Intervals) -> Html {
    html! {
        div.scroll { table.forest {
            thead { tr { th {} @for column in &all.columns { th scope="col" { @for part in column.name.split_inclusive(['.', '>']) { (part) wbr; } } } } }
            tbody { @for (at, row) in all.rows.iter().enumerate() {
                @let verdict = all.verdicts[at];
                tr { th scope="row" { (row) @if verdict.is_some() { br; (verdict_mark(verdict)) } } @for column in &all.columns {
                    td { @match &column.cells[at] {
                        Some(cell) => { (interval(column, cell)) (cell.text) },
                        None => "–",
                    } }
                } }
            } }
        } }
    }
}

/// An interval on the scale of its column, with lines at its objective, and at zero if that is on the scale.
fn interval(column: &Column, cell: &Interval) -> Html {
    let x = |value: f64| (column.axis.share(value) * 1000.0).round();
    let (low, mean, high) = (x(cell.low), x(cell.mean), x(cell.high));
    html! {
        svg.(cell.color.class()) viewBox="0 0 1000 24" preserveAspectRatio="none" role="img" {
            title { (cell.text) }
            @if column.axis.low < 0.0 { line.zero x1=(x(0.0)) x2=(x(0.0)) y1="0" y2="24" {} }
            @if let Some(target) = column.target { line.target x1=(x(target)) x2=(x(target)) y1="0" y2="24" {} }
            line.span x1=(low) x2=(high) y1="12" y2="12" {}
            path.mean d=(format!("M{mean} 12h0")) {}
            @if cell.is_hollow { path.mean.hollow d=(format!("M{mean} 12h0")) {} }
        }
    }
}
