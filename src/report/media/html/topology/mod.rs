//! Draws a call graph: boxes show how busy services are, edges how many of their calls failed. `layered` finds
//! the positions.

mod shape;

use super::layered::{Spacing, layout};
use crate::chart::slide::labels::fit;
use crate::units::{count, joined, percent};
use maud::{Html, html};
use paint::font::width as text_width;
use shape::{Shape, circle, curve};
use sorted::Order;
use study::record::{Link, LinkKind, Node, NodeKind, Topology};

/// The least and the largest width of a box, in the drawing's units, which are those of its text.
const WIDTHS: (f64, f64) = (138.0, 240.0);
/// The width of a page; with few layers, boxes may be wider.
const PAGE: f64 = 1180.0;
/// With more boxes than this, the graph does not count as having few layers.
const FEW: usize = 12;
const HEIGHT: f64 = 40.0;
/// The space between the boxes of two layers.
const GAP: f64 = 78.0;
/// The same if there are many boxes.
const NARROW: f64 = 56.0;
/// With more boxes or edges than this, the smaller distances are used.
const CROWDED: usize = 40;
/// The space around the drawing.
const MARGIN: f64 = 14.0;
/// The text size of a name, and of the text below it, with a reserve: a page's font may be wider than the one
/// that is measured here.
const NAME: f64 = 12.0 * 1.08;
const NOTE: f64 = 10.5 * 1.08;
/// The space between a box and its text.
const PADDING: f64 = 8.0;

/// The colours of edges, by the share of failed calls from which they apply.
const STEPS: [(f64, &str, &str); 5] = [
    (0.0, "e0", "no failed calls"),
    (f64::MIN_POSITIVE, "e1", "below 0.1 %"),
    (0.001, "e2", "0.1 to 1 %"),
    (0.01, "e3", "1 to 10 %"),
    (0.1, "e4", "10 % and more"),
];
/// From this share on, an edge has a label with the share that failed.
const LABELLED: f64 = 0.01;

/// A box.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeBox {
    pub name: String,
    pub kind: NodeKind,
    /// A few words below the name.
    pub note: String,
    /// More details, shown on hover.
    pub detail: String,
    /// The part of the box that is filled, from 0 to 1.
    pub busy: Option<f64>,
    /// The zones of its instances; empty if the model has only one zone.
    pub zones: Vec<String>,
}

/// An arrow; arrows with the same ends are drawn as one.
#[derive(Clone, PartialEq, Debug)]
pub struct Edge {
    pub from: usize,
    pub to: usize,
    /// The handler, topic or table at its end.
    pub label: String,
    /// Whether the caller waits for an answer, unlike for a message or a write.
    pub is_call: bool,
    /// The number of ended calls, if they were counted.
    pub ended: u64,
    pub failed: u64,
}

/// Boxes with these notes, and edges without figures.
pub fn unmeasured(of: &Topology, note: fn(&Node) -> String) -> (Vec<NodeBox>, Vec<Edge>) {
    let node_box = |node: &Node| NodeBox {
        name: node.name.clone(),
        kind: node.kind,
        note: note(node),
        detail: String::new(),
        busy: None,
        zones: node.zones.clone(),
    };
    let edge = |link: &Link| Edge {
        from: link.from,
        to: link.to,
        label: label(link),
        is_call: link.kind == LinkKind::Call,
        ended: 0,
        failed: 0,
    };
    let boxes = Vec::from_iter(of.nodes.iter().map(node_box));
    (boxes, of.links.iter().map(edge).collect())
}

/// What is at the end of a link.
pub fn label(link: &Link) -> String {
    let endpoints = link.edges.iter().filter_map(|edge| edge.rsplit_once('.'));
    let endpoints: Vec<&str> = endpoints.map(|(_, endpoint)| endpoint).collect();
    match link.kind {
        LinkKind::Call => endpoints.join(", "),
        LinkKind::Transaction => "transactions".to_owned(),
        LinkKind::Publish => "publishes".to_owned(),
        LinkKind::Consume => "consumes".to_owned(),
        LinkKind::DeadLetter => "dead letters".to_owned(),
        LinkKind::Read => "reads".to_owned(),
        LinkKind::Write => "writes".to_owned(),
    }
}

/// The drawing and what its colours mean.
pub fn draw(boxes: &[NodeBox], links: &[Edge]) -> Html {
    with_room_for("", boxes, links)
}

/// The same with boxes that are wide enough for this note, which a script may put there.
pub fn with_room_for(note: &str, boxes: &[NodeBox], links: &[Edge]) -> Html {
    html! { (without_legend(note, boxes, links)) (legend(&merged(links))) }
}

/// The drawing alone, for boxes and edges without figures.
pub fn without_legend(note: &str, boxes: &[NodeBox], links: &[Edge]) -> Html {
    let arrows = merged(links);
    let ends: Vec<(usize, usize)> = arrows.iter().map(|arrow| (arrow.from, arrow.to)).collect();
    let wide = box_width(boxes, &ends).max((text_width(note, NOTE) + PADDING).ceil());
    let spacing = spacing(boxes, &ends, wide);
    let drawn = layout(boxes.len(), &ends, spacing);
    let most = arrows.iter().map(|arrow| arrow.ended).max().unwrap_or(0);
    let width = (drawn.layers.max(1) - 1) as f64 * spacing.layer + wide + 2.0 * MARGIN;
    let height = drawn.height + HEIGHT + 2.0 * MARGIN + 12.0;
    let shapes: Vec<Shape> = (arrows.iter().zip(&drawn.edges))
        .map(|(arrow, path)| match path.as_slice() {
            [] => circle(corner(drawn.nodes[arrow.from]), wide),
            path => curve(path, wide),
        })
        .collect();
    // The edges with most failures are drawn on top, and get their labels first.
    let mut above: Vec<usize> = (0..arrows.len()).collect();
    above.order_by(|a, b| arrows[*a].share().total_cmp(&arrows[*b].share()));
    let mut labelled = vec![false; arrows.len()];
    let mut taken: Vec<(f64, f64)> = Vec::new();
    let failing = above.iter().rev();
    for at in failing.filter(|at| arrows[**at].share() >= LABELLED) {
        let (x, y) = shapes[*at].middle;
        let free = |other: &(f64, f64)| (other.0 - x).abs() > 38.0 || (other.1 - y).abs() > 11.0;
        if taken.iter().all(free) {
            taken.push((x, y));
            labelled[*at] = true;
        }
    }
    let size = format!(
        "max-width:{:.0}px;min-width:{:.0}px",
        width * 1.15,
        width * 0.66
    );
    html! {
        div.topology {
            svg viewBox=(format!("0 0 {width:.0} {height:.0}")) style=(size) role="img"
                aria-label=(format!("{} nodes and {} edges", boxes.len(), arrows.len())) {
                @for at in &above {
                    (edge(&arrows[*at], &shapes[*at], boxes, most, labelled[*at], arrows.len() > CROWDED))
                }
                @for (number, (node_box, at)) in boxes.iter().zip(&drawn.nodes).enumerate() { (node(number, node_box, corner(*at), wide)) }
            }
        }
    }
}

/// The width of boxes, so that every name and note fits, up to the largest width.
fn box_width(boxes: &[NodeBox], ends: &[(usize, usize)]) -> f64 {
    let words =
        |node_box: &NodeBox| text_width(&node_box.name, NAME).max(text_width(&node_box.note, NOTE));
    let widest = boxes.iter().map(words).fold(0.0, f64::max);
    let most = match boxes.len() {
        0 => WIDTHS.1,
        few if few <= FEW => {
            // The number of layers does not depend on the distances.
            let any = Spacing {
                layer: 1.0,
                node: 1.0,
                edge: 1.0,
            };
            let layers = layout(boxes.len(), ends, any).layers.max(1) as f64;
            (PAGE / layers - GAP).clamp(WIDTHS.1, 2.0 * WIDTHS.1)
        }
        _ => WIDTHS.1,
    };
    (widest + 2.0 * PADDING).clamp(WIDTHS.0, most).ceil()
}

fn spacing(boxes: &[NodeBox], ends: &[(usize, usize)], wide: f64) -> Spacing {
    let crowded = boxes.len() > CROWDED || ends.len() > CROWDED;
    let gap = if crowded { NARROW } else { GAP };
    Spacing {
        layer: wide + gap,
        node: HEIGHT + 14.0,
        edge: if crowded { 9.0 } else { 15.0 },
    }
}

/// All arrows with the same ends.
pub struct Arrow<'a> {
    from: usize,
    to: usize,
    labels: Vec<&'a str>,
    is_call: bool,
    ended: u64,
    failed: u64,
}

pub fn merged(links: &[Edge]) -> Vec<Arrow<'_>> {
    let mut arrows: Vec<Arrow<'_>> = Vec::new();
    for link in links {
        let same = |arrow: &&mut Arrow<'_>| (arrow.from, arrow.to) == (link.from, link.to);
        match arrows.iter_mut().find(same) {
            Some(arrow) => {
                arrow.labels.push(&link.label);
                arrow.is_call |= link.is_call;
                arrow.ended += link.ended;
                arrow.failed += link.failed;
            }
            None => arrows.push(Arrow {
                from: link.from,
                to: link.to,
                labels: vec![link.label.as_str()],
                is_call: link.is_call,
                ended: link.ended,
                failed: link.failed,
            }),
        }
    }
    arrows
}

impl Arrow<'_> {
    pub fn share(&self) -> f64 {
        match self.ended {
            0 => 0.0,
            ended => self.failed as f64 / ended as f64,
        }
    }

    pub fn class(&self) -> &'static str {
        let step = STEPS
            .iter()
            .rev()
            .find(|(least, ..)| self.share() >= *least);
        step.map_or("e0", |(_, class, _)| class)
    }
}

/// The upper left corner of a box, from its centre.
fn corner((x, y): (f64, f64)) -> (f64, f64) {
    (x + MARGIN, y + MARGIN + 8.0)
}

fn node(number: usize, node_box: &NodeBox, (x, y): (f64, f64), wide: f64) -> Html {
    let round = match node_box.kind {
        NodeKind::Workload => HEIGHT / 2.0,
        NodeKind::Service => 5.0,
        NodeKind::Queue | NodeKind::Store => 0.0,
    };
    let busy = node_box.busy.unwrap_or(0.0).clamp(0.0, 1.0);
    let shape = match node_box.kind {
        // A cylinder on its side, and an upright one.
        NodeKind::Queue => Some(format!(
            "M{a} {y}H{b}a8 20 0 0 1 0 {HEIGHT}H{a}a8 20 0 0 1 0 -{HEIGHT}M{b} {y}a8 20 0 0 0 0 {HEIGHT}",
            a = x + 8.0,
            b = x + wide - 8.0,
        )),
        NodeKind::Store => Some(format!(
            "M{x} {a}v{h}a{r} 4 0 0 0 {wide} 0v-{h}a{r} 4 0 0 0 -{wide} 0a{r} 4 0 0 0 {wide} 0",
            a = y + 2.0,
            h = HEIGHT - 5.0,
            r = wide / 2.0,
        )),
        _ => None,
    };
    let zone_names = match node_box.zones.as_slice() {
        [] => String::new(),
        names => zones(names),
    };
    let more = [
        node_box.name.as_str(),
        &node_box.note,
        &node_box.detail,
        &zone_names,
    ];
    html! {
        g.node data-node=(number) tabindex="0" role="button" {
            title { (joined(&more, "\n")) }
            @if let Some(shape) = shape { path.box d=(shape) {} }
            @else {
                rect.box x=(x) y=(y) width=(wide) height=(HEIGHT) rx=(round) {}
                @if busy > 0.0 {
                    rect.busy[busy < 0.9].hot[busy >= 0.9] x=(x + 1.0) y=(y + 1.0) rx=(round - 1.0)
                        width=(((wide - 2.0) * busy * 10.0).round() / 10.0) height=(HEIGHT - 2.0) {}
                }
            }
            text x=(x + wide / 2.0) y=(y + 17.0) text-anchor="middle" { (fit(&node_box.name, NAME, wide - 2.0 * PADDING)) }
            @if !zone_names.is_empty() {
                text.zones x=(x + 3.0) y=(y - 3.0) { (fit(&zone_names, NOTE, wide - 6.0)) }
            }
            text.small x=(x + wide / 2.0) y=(y + 32.0) text-anchor="middle" { (fit(&node_box.note, NOTE, wide - 2.0 * PADDING)) }
        }
    }
}

/// `zone a`, `zones a b c`.
fn zones(names: &[String]) -> String {
    match names {
        [one] => format!("zone {one}"),
        all => format!("zones {}", all.join(" ")),
    }
}

fn edge(
    arrow: &Arrow<'_>,
    shape: &Shape,
    boxes: &[NodeBox],
    most: u64,
    labelled: bool,
    crowded: bool,
) -> Html {
    let class = arrow.class();
    let width = match (most, arrow.ended) {
        (0, _) | (_, 0) => 1.2,
        (most, n) => 1.2 + 2.6 * (n as f64).ln_1p() / (most as f64).ln_1p(),
    };
    let (from, to) = (&boxes[arrow.from].name, &boxes[arrow.to].name);
    let mut words = format!("{from} → {to}\n{}", arrow.labels.join(", "));
    if arrow.ended > 0 {
        let (ended, failed) = (count(arrow.ended), count(arrow.failed));
        words.push_str(&format!(
            "\n{ended} calls, {failed} failed ({})",
            percent(arrow.share())
        ));
    }
    html! {
        g.link.crowded[crowded] data-from=(arrow.from) data-to=(arrow.to) {
            title { (words) }
            path.edge.(class).aside[!arrow.is_call] d=(shape.line) stroke-width=(format!("{width:.1}")) {}
            path.tip.(class) d=(shape.tip) {}
            @if labelled {
                text.share x=(shape.middle.0) y=(shape.middle.1 - 4.0) text-anchor="middle" { (percent(arrow.share())) }
            }
        }
    }
}

fn legend(arrows: &[Arrow<'_>]) -> Html {
    let counted = arrows.iter().any(|arrow| arrow.ended > 0);
    let aside = arrows.iter().any(|arrow| !arrow.is_call);
    html! {
        div.legend {
            @if counted { @for (_, class, words) in STEPS {
                span { svg viewBox="0 0 34 10" aria-hidden="true" { line.(class) x1="0" x2="34" y1="5" y2="5" {} } (words) }
            } }
            @if aside {
                span { svg viewBox="0 0 34 10" aria-hidden="true" { line x1="0" x2="34" y1="5" y2="5" stroke-dasharray="5 4" {} } "messages, reads and writes" }
            }
            span { "calls that a fallback covers count as failed · thicker: more calls · the fill of a box: the utilization of its workers · click a box to show only its \
                    neighbours" }
        }
    }
}
