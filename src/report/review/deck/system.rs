//! Who calls whom, with each service coloured by its utilization. The bottleneck and single points of failure are framed.

use super::shapes::{Align, Paragraph, Role, Shape, Text};
use crate::review::words::utilization;
use crate::review::{bottlenecks, words};
use itertools::{Itertools, chain};
use media::chart::plot::Color;
use media::chart::slide::labels::Area;
use media::chart::slide::sheet::Pixel;
use media::chart::slide::theme::{SOFT, TEXT};
use media::html::layered::{Layout, Spacing, layout};
use media::style::Tone;
use media::units::{joined, plural};
use paint::color::{Rgb, WHITE};
use sorted::{Order, Ordered};
use std::collections::BTreeSet;
use std::collections::VecDeque;
use study::record::{Node, NodeKind, Topology};
use study::review::Review;

/// More boxes, arrows, layers or boxes above each other could not be read.
const MAX_BOXES: usize = 20;
const MAX_ARROWS: usize = 26;
const MAX_LAYERS: usize = 7;
const MAX_HEIGHT: f64 = 9.0;
/// With more workloads, one box stands for all.
const MAX_WORKLOADS: usize = 3;
/// The colour of a service from each utilization on; light, so that black text can be read on it.
const COLORS: [(f64, Rgb, &str); 4] = [
    (0.0, Rgb(0xE3, 0xEE, 0xF8), "under 20 %"),
    (0.2, Rgb(0xB3, 0xD2, 0xEE), "20 to 39 %"),
    (0.4, Rgb(0xFD, 0xE3, 0x9A), "40 to 69 %"),
    (0.7, Rgb(0xF5, 0xA0, 0x78), "70 % or more"),
];
/// The height of the legend below the graph.
const LEGEND: f64 = 34.0;
const SPACING: Spacing = Spacing {
    layer: 1.0,
    node: 1.0,
    edge: 0.2,
};

pub(super) fn shapes<'a>(record: &Review, area: Area) -> Vec<Shape<'a>> {
    let nodes = &record.system.nodes;
    let workloads = Vec::from_iter(
        nodes
            .iter()
            .positions(|node| node.kind == NodeKind::Workload),
    );
    let is_merged = |node: usize| workloads.len() > MAX_WORKLOADS && workloads.contains(&node);
    let draw = |shown: &BTreeSet<usize>| {
        let merged = |node: usize| if is_merged(node) { workloads[0] } else { node };
        let boxes = Vec::from_iter(shown.iter().copied().map(merged).unique());
        let position = |node: usize| boxes.iter().position(|shown| *shown == merged(node));
        let links = record
            .system
            .links
            .iter()
            .filter_map(|link| position(link.from).zip(position(link.to)));
        (
            layout(boxes.len(), &Vec::from_iter(links.unique()), SPACING),
            boxes,
        )
    };
    let is_readable = |drawing: Layout| {
        drawing.edges.len() <= MAX_ARROWS
            && drawing.layers <= MAX_LAYERS
            && drawing.height <= MAX_HEIGHT
    };
    let (drawing, boxes) = draw(&shown(record, &workloads, |shown| {
        is_readable(draw(shown).0)
    }));
    let bottom = area.bottom - LEGEND - 16.0;
    let across = (area.right - area.left) / drawing.layers as f64;
    let down = ((bottom - area.top) / (drawing.height + 1.0)).min(220.0);
    let top = (area.top + bottom - down * drawing.height) / 2.0;
    let place = |(x, y): Pixel| (area.left + (x + 0.5) * across, top + y * down);
    let half = ((0.41 * across).min(150.0), (0.43 * down).min(46.0));
    let arrows = drawing
        .edges
        .iter()
        .filter(|points| points.len() > 1)
        .map(|points| {
            let ends = points.windows(2).flat_map(|pair| {
                let [from, to] = [pair[0], pair[1]].map(place);
                let side = half.0 * (to.0 - from.0).signum();
                [(from.0 + side, from.1), (to.0 - side, to.1)]
            });
            Shape::Arrow(ends.collect())
        });
    let parts = boxes.iter().zip(&drawing.nodes).map(|(node, at)| {
        let (x, y) = place(*at);
        let mut text = if is_merged(*node) {
            part(
                "users",
                &plural(workloads.len() as u64, "workload"),
                WHITE,
                Mark::None,
            )
        } else {
            part_of(record, &nodes[*node])
        };
        let room = 2.0 * (half.0 - text.inset.0);
        text.paragraphs = text
            .paragraphs
            .into_iter()
            .map(|line| line.on_one_line(room, 16.0))
            .collect();
        text.within(
            Role::Other,
            Area::new((x - half.0, x + half.0), (y - half.1, y + half.1)),
        )
    });
    chain!(arrows, parts, legend(record, &boxes, area)).collect()
}

/// The workloads, then as many parts as fit, each with the shortest way to it: the bottleneck, the single points of
/// failure, and the most utilized.
fn shown(
    record: &Review,
    workloads: &[usize],
    fits: impl Fn(&BTreeSet<usize>) -> bool,
) -> BTreeSet<usize> {
    let Topology { nodes, links } = &record.system;
    let mut callers = vec![None; nodes.len()];
    let mut open = VecDeque::from_iter(workloads.iter().copied());
    while let Some(from) = open.pop_front() {
        for link in links.iter().filter(|link| link.from == from) {
            if callers[link.to].is_none() && !workloads.contains(&link.to) {
                callers[link.to] = Some(from);
                open.push_back(link.to);
            }
        }
    }
    let busy = |node: usize| utilization(record, &nodes[node].name).unwrap_or(0.0);
    let mut order =
        Vec::from_iter((0..nodes.len()).ordered_by(|a, b| busy(*b).total_cmp(&busy(*a))));
    order.order_by_cached_key(|node| Mark::of(record, &nodes[*node]));
    let mut shown = BTreeSet::from_iter(workloads.iter().copied());
    for (rank, node) in order.into_iter().enumerate() {
        let mut more = shown.clone();
        more.extend(std::iter::successors(Some(node), |node| callers[*node]));
        if rank == 0 || more.len() <= MAX_BOXES + workloads.len() && fits(&more) {
            shown = more;
        }
    }
    shown
}

/// What the frame of a box says, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    Bottleneck,
    SinglePoint,
    None,
}

impl Mark {
    fn of(record: &Review, node: &Node) -> Self {
        let is_bottleneck = bottlenecks::owner(record).as_ref() == Some(&node.name);
        match node.kind {
            NodeKind::Service | NodeKind::Queue if is_bottleneck => Self::Bottleneck,
            NodeKind::Service if record.single_points_of_failure.contains(&node.name) => {
                Self::SinglePoint
            }
            _ => Self::None,
        }
    }
}

fn part_of(record: &Review, node: &Node) -> Text {
    let size = words::today(record, &node.name);
    let busy = utilization(record, &node.name).filter(|busy| match node.kind {
        NodeKind::Service => size.is_some() || *busy > 0.0,
        kind => kind == NodeKind::Queue && *busy > 0.0,
    });
    let kind = match node.kind {
        NodeKind::Service if size.is_none() && !record.needs.is_empty() => "external".to_owned(),
        NodeKind::Service => plural(
            size.map_or(node.count, crate::review::costs::running)
                .into(),
            "instance",
        ),
        NodeKind::Workload => "workload".to_owned(),
        NodeKind::Queue => "queue".to_owned(),
        NodeKind::Store => "store".to_owned(),
    };
    let note = joined(
        &[busy.map(words::rough_percent).unwrap_or_default(), kind],
        " · ",
    );
    let color = COLORS
        .iter()
        .rfind(|(from, ..)| busy.map(words::rounded) >= Some(*from));
    part(
        &node.name,
        &note,
        color.map_or(WHITE, |(_, color, _)| *color),
        Mark::of(record, node),
    )
}

fn part(name: &str, note: &str, color: Rgb, mark: Mark) -> Text {
    Text {
        align: Align::Center,
        inset: (3.0, 2.0),
        fill: Some(color),
        border: Some(match mark {
            Mark::Bottleneck => (TEXT, 5.0),
            Mark::SinglePoint => (Color::Vermilion.rgb(), 4.0),
            Mark::None => (SOFT, 1.0),
        }),
        ..Text::of([
            Paragraph::new(name, 20.0, Tone::Heading),
            Paragraph::new(note, 18.0, Tone::Plain),
        ])
    }
}

fn legend<'a>(record: &Review, boxes: &[usize], area: Area) -> Vec<Shape<'a>> {
    let shown = || boxes.iter().map(|node| &record.system.nodes[*node]);
    let colors = COLORS
        .iter()
        .map(|(_, color, name)| part("", name, *color, Mark::None));
    let marks = [
        (Mark::Bottleneck, "bottleneck"),
        (Mark::SinglePoint, "single point of failure"),
    ];
    let marks = marks
        .into_iter()
        .filter(|(mark, _)| shown().any(|node| Mark::of(record, node) == *mark));
    let is_service = |node: &&Node| node.kind == NodeKind::Service;
    let (count, all) = (
        shown().filter(is_service).count(),
        record.system.nodes.iter().filter(is_service).count(),
    );
    let note = format!("{count} of {all} services are shown");
    let note = (count < all).then(|| Text::of([Paragraph::new(&note, 19.0, Tone::Faint)]));
    let texts = chain!(
        colors,
        marks.map(|(mark, name)| part("", name, WHITE, mark)),
        note
    );
    let placed = texts.scan(area.left, |left, text| {
        let across = (*left, *left + text.width() + 20.0);
        *left = across.1 + 14.0;
        Some(text.within(
            Role::Other,
            Area::new(across, (area.bottom - LEGEND, area.bottom)),
        ))
    });
    placed.collect()
}
