//! The shapes of a page in PresentationML.

use super::chart::CHART;
use super::master::{FOOTER_PLACE, NUMBER_PLACE, Placeholder, SUBTITLE_PLACE, TITLE_PLACE};
use super::{DRAWING, PRESENTATION, RELATIONS, emu};
use crate::review::deck::shapes::{Align, Role, Shape, Text};
use maud::{Html, html};
use media::chart::plot::Color;
use media::chart::plot::axis::extent;
use media::chart::slide::labels::Area;
use media::chart::slide::sheet::Pixel;
use media::chart::slide::theme::{GRID, HEIGHT, MARGIN, SOFT, STRIPE, TEXT};
use paint::color::Rgb;

const EMU_PER_POINT: f64 = 12_700.0;

pub(super) fn slide(shapes: &[Shape<'_>], number: usize) -> Html {
    // The tree itself has the id 1.
    let all = html! {
        @for (id, one) in (2..).zip(shapes) { (shape(id, one)) }
        (inherited(&NUMBER_PLACE, shapes.len() + 2, slide_number(number)))
    };
    html! { p:sld xmlns:a=(DRAWING) xmlns:p=(PRESENTATION) xmlns:r=(RELATIONS) {
        p:cSld { (tree(all)) }
        p:clrMapOvr { a:masterClrMapping {} }
    } }
}

pub(super) fn tree(shapes: Html) -> Html {
    html! { p:spTree {
        p:nvGrpSpPr { p:cNvPr id="1" name="" {} p:cNvGrpSpPr {} p:nvPr {} }
        p:grpSpPr {}
        (shapes)
    } }
}

fn shape(id: usize, shape: &Shape<'_>) -> Html {
    let filled = |place: Placeholder, text: &Text| {
        let runs = html! { @for paragraph in &text.paragraphs { a:r {
            a:rPr lang="en-GB" sz=[(paragraph.size < place.size).then(|| points(paragraph.size))] {}
            a:t { (paragraph.text) }
        } } };
        inherited(&place, id, runs)
    };
    match shape {
        Shape::Text(Role::Title, _, text) => filled(TITLE_PLACE, text),
        Shape::Text(Role::Subtitle, _, text) => filled(SUBTITLE_PLACE, text),
        Shape::Text(Role::Footer, _, text) => filled(FOOTER_PLACE, text),
        Shape::Text(Role::Other, area, text) => text_box(id, *area, text),
        Shape::Table(rows, description) => table(id, rows, description),
        Shape::Arrow(points) => arrow(id, points),
        Shape::Chart {
            data: Some(_),
            area,
            description,
            ..
        } => chart(id, *area, description),
        Shape::Chart {
            area, description, ..
        } => picture(id, *area, description),
    }
}

pub(super) fn placeholder(place: &Placeholder, id: usize) -> Html {
    html! { p:nvSpPr {
        p:cNvPr id=(id) name=(place.name) {}
        p:cNvSpPr { a:spLocks noGrp="1" {} }
        p:nvPr { p:ph type=(place.kind) idx=[(place.index > 0).then_some(place.index)] {} }
    } }
}

fn inherited(place: &Placeholder, id: usize, runs: Html) -> Html {
    html! { p:sp { (placeholder(place, id)) p:spPr {} p:txBody { a:bodyPr {} a:p { (runs) } } } }
}

/// A field needs a GUID, which may be any.
pub(super) fn slide_number(number: usize) -> Html {
    html! { a:fld id="{00000000-0000-4000-8000-000000000001}" type="slidenum" { a:t { (number) } } }
}

/// A line through points, which count from the corner of the box around them.
fn arrow(id: usize, points: &[Pixel]) -> Html {
    let (xs, ys): (Vec<_>, Vec<_>) = points.iter().copied().unzip();
    // A path without any height or width is not drawn.
    let [across, down] = [xs, ys].map(|all| {
        let least = all.iter().copied().fold(f64::INFINITY, f64::min);
        (least, all.into_iter().fold(least + 1.0, f64::max))
    });
    let point = |(x, y): Pixel| html! { a:pt x=(emu(x - across.0)) y=(emu(y - down.0)) {} };
    html! { p:sp {
        p:nvSpPr { p:cNvPr id=(id) name={ "Arrow " (id) } {} p:cNvSpPr {} p:nvPr {} }
        p:spPr {
            a:xfrm { (position(Area::new(across, down))) }
            a:custGeom { a:pathLst { a:path w=(emu(across.1 - across.0)) h=(emu(down.1 - down.0)) fill="none" {
                a:moveTo { (point(points[0])) }
                @for next in &points[1..] { a:lnTo { (point(*next)) } }
            } } }
            a:noFill {}
            a:ln w=(emu(2.0)) { (solid(SOFT)) a:tailEnd type="triangle" {} }
        }
    } }
}

fn text_box(id: usize, area: Area, text: &Text) -> Html {
    let (across, down) = (emu(text.inset.0), emu(text.inset.1));
    html! { p:sp {
        p:nvSpPr { p:cNvPr id=(id) name={ "Box " (id) } {} p:cNvSpPr txBox=(u8::from(text.fill.is_none())) {} p:nvPr {} }
        p:spPr {
            (rectangle(area))
            (background(text))
            @if let Some((color, width)) = text.border { a:ln w=(emu(width)) { (solid(color)) } }
        }
        p:txBody {
            a:bodyPr wrap="square" lIns=(across) tIns=(down) rIns=(across) bIns=(down)
                anchor=(if text.is_at_top { "t" } else { "ctr" }) { a:noAutofit {} }
            (paragraphs(text))
        }
    } }
}

fn paragraphs(text: &Text) -> Html {
    let align = match text.align {
        Align::Left => "l",
        Align::Center => "ctr",
        Align::Right => "r",
    };
    html! {
        @for paragraph in &text.paragraphs { a:p {
            a:pPr algn=(align) {}
            a:r {
                a:rPr lang="en-GB" sz=(points(paragraph.size)) b=(u8::from(paragraph.is_bold)) { (solid(paragraph.color)) }
                a:t { (paragraph.text.replace(" %", "\u{A0}%").replace(" → ", "\u{A0}→\u{A0}")) }
            }
        } }
        // An empty cell would have 18 pt, and make its row higher.
        @if text.paragraphs.is_empty() { a:p { a:endParaRPr sz="1200" {} } }
    }
}

fn table(id: usize, rows: &[Vec<(Area, Text)>], description: &str) -> Html {
    let cells = rows.iter().flatten();
    let corners = cells.flat_map(|(area, _)| [(area.left, area.top), (area.right, area.bottom)]);
    let rule = solid(GRID);
    html! { p:graphicFrame {
        p:nvGraphicFramePr { p:cNvPr id=(id) name="Table" descr=(description) {} p:cNvGraphicFramePr {} p:nvPr {} }
        p:xfrm { (position(around(&Vec::from_iter(corners)))) }
        a:graphic { a:graphicData uri="http://schemas.openxmlformats.org/drawingml/2006/table" { a:tbl {
            a:tblPr firstRow="1" {}
            a:tblGrid { @for (area, _) in &rows[0] { a:gridCol w=(emu(area.right - area.left)) {} } }
            @for (at, row) in rows.iter().enumerate() { a:tr h=(emu(row[0].0.bottom - row[0].0.top)) {
                @for (_, text) in row { a:tc {
                    @let (across, down) = (emu(text.inset.0), emu(text.inset.1));
                    a:txBody { a:bodyPr {} (paragraphs(text)) }
                    a:tcPr marL=(across) marR=(across) marT=(down) marB=(down) anchor=(if at == 0 { "b" } else { "ctr" }) {
                        a:lnL w="0" { a:noFill {} }
                        a:lnR w="0" { a:noFill {} }
                        a:lnT w=(emu(1.5)) { @if at == 0 { a:noFill {} } @else { (rule) } }
                        a:lnB w=(emu(1.5)) { (rule) }
                        (background(text))
                    }
                } }
            } }
        } } }
    } }
}

fn chart(id: usize, area: Area, description: &str) -> Html {
    let area = Area {
        left: MARGIN,
        right: area.right - MARGIN,
        ..area
    };
    html! { p:graphicFrame {
        p:nvGraphicFramePr { p:cNvPr id=(id) name="Chart" descr=(description) {} p:cNvGraphicFramePr {} p:nvPr {} }
        p:xfrm { (position(area)) }
        a:graphic { a:graphicData uri=(CHART) { c:chart xmlns:c=(CHART) r:id="rId2" {} } }
    } }
}

/// The image has the size of the slide. What is above and below the chart is cropped, in thousandths of a percent.
fn picture(id: usize, area: Area, description: &str) -> Html {
    let cropped = |pixels: f64| (100_000.0 * pixels / HEIGHT).round() as i64;
    html! { p:pic {
        p:nvPicPr {
            p:cNvPr id=(id) name="Chart" descr=(description) {}
            p:cNvPicPr { a:picLocks noChangeAspect="1" {} }
            p:nvPr {}
        }
        p:blipFill {
            a:blip r:embed="rId2" {}
            a:srcRect t=(cropped(area.top)) b=(cropped(HEIGHT - area.bottom)) {}
            a:stretch { a:fillRect {} }
        }
        p:spPr { (rectangle(area)) }
    } }
}

fn around(points: &[Pixel]) -> Area {
    Area::new(
        extent(points.iter().map(|point| point.0)),
        extent(points.iter().map(|point| point.1)),
    )
}

fn position(area: Area) -> Html {
    html! {
        a:off x=(emu(area.left)) y=(emu(area.top)) {}
        a:ext cx=(emu(area.right - area.left)) cy=(emu(area.bottom - area.top)) {}
    }
}

pub(super) fn rectangle(area: Area) -> Html {
    html! { a:xfrm { (position(area)) } a:prstGeom prst="rect" { a:avLst {} } }
}

fn background(text: &Text) -> Html {
    text.fill.map_or(html! { a:noFill {} }, solid)
}

pub(super) fn solid(color: Rgb) -> Html {
    tinted(color, None)
}

/// The colours of the theme are named, so that they follow another theme.
pub(super) fn tinted(color: Rgb, opacity: Option<u32>) -> Html {
    let alpha = html! { @if let Some(opacity) = opacity { a:alpha val=(opacity) {} } };
    let themed = [(TEXT, "tx1"), (SOFT, "tx2"), (STRIPE, "bg2")];
    let accents = Color::OWN.map(Color::rgb).into_iter().zip([
        "accent1", "accent2", "accent3", "accent4", "accent5", "accent6",
    ]);
    let name = themed
        .into_iter()
        .chain(accents)
        .find(|(own, _)| *own == color);
    html! { a:solidFill {
        @if let Some((_, name)) = name { a:schemeClr val=(name) { (alpha) } } @else { a:srgbClr val=(hex(color)) { (alpha) } }
    } }
}

pub(super) fn hex(Rgb(red, green, blue): Rgb) -> String {
    format!("{red:02X}{green:02X}{blue:02X}")
}

/// A size of text in hundredths of a point, rounded to half a point.
pub(super) fn points(pixels: f64) -> i64 {
    (2.0 * emu(pixels) as f64 / EMU_PER_POINT).round() as i64 * 50
}
