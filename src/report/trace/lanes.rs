//! Assigns spans to lanes. Two spans on a lane either do not overlap, or one is an ancestor that encloses the
//! other, as viewers show one stack per thread.

use sorted::Order;
use std::collections::BTreeMap;
use std::iter::successors;
use study::trace::record::{Span, Traces};

/// An instance, and one of its lanes, counted from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Lane<'a> {
    pub(super) service: &'a str,
    pub(super) instance: Option<u32>,
    pub(super) number: usize,
}

/// The spans that are open on a lane, by trace and index, the innermost last.
type Open = Vec<(usize, usize)>;

/// The lane of every span, by trace and index: that of its parent if possible, otherwise the first that is
/// free.
pub(super) fn lanes(traces: &Traces) -> Vec<Vec<Lane<'_>>> {
    let all = traces.traces.iter().enumerate();
    let mut order: Vec<(usize, usize)> = all
        .flat_map(|(trace, one)| (0..one.spans.len()).map(move |span| (trace, span)))
        .collect();
    let span = |(trace, index): (usize, usize)| -> &Span { &traces.traces[trace].spans[index] };
    // If spans begin at the same time, a parent comes before its children, which may end after it.
    order.order_by_cached_key(|&which| {
        let (span, depth) = (span(which), ancestors(traces, which).count());
        (span.start_ns, depth, core::cmp::Reverse(span.end_ns), which)
    });
    let first_lanes = |trace: usize| {
        let lanes = traces.traces[trace].spans.iter().map(|span| Lane {
            service: &span.service,
            instance: span.instance,
            number: 0,
        });
        Vec::from_iter(lanes)
    };
    let mut placed = Vec::from_iter((0..traces.traces.len()).map(first_lanes));
    // The open spans of each lane, by instance, the innermost last.
    let mut open: BTreeMap<(&str, Option<u32>), Vec<Open>> = BTreeMap::new();
    for which in order {
        let this = span(which);
        let (trace, index) = which;
        let lanes = open.entry((&this.service, this.instance)).or_default();
        let has_ended = |top: &mut (usize, usize)| span(*top).end_ns <= this.start_ns;
        for lane in lanes.iter_mut() {
            while lane.pop_if(has_ended).is_some() {}
        }
        let encloses = |top: &(usize, usize)| {
            span(*top).end_ns >= this.end_ns && ancestors(traces, which).any(|it| it == *top)
        };
        let fits = |lane: &Open| lane.last().is_none_or(encloses);
        let of_parent = this.parent.map(|parent| placed[trace][parent as usize]);
        let lane = of_parent
            .filter(|it| (it.service, it.instance) == (&this.service, this.instance))
            .map(|it| it.number)
            .filter(|&lane| fits(&lanes[lane]))
            .or_else(|| lanes.iter().position(fits))
            .unwrap_or(lanes.len());
        if lane == lanes.len() {
            lanes.push(Vec::new());
        }
        lanes[lane].push(which);
        placed[trace][index].number = lane;
    }
    placed
}

/// The spans above a span, by trace and index.
fn ancestors(traces: &Traces, of: (usize, usize)) -> impl Iterator<Item = (usize, usize)> {
    let parent = |&(trace, index): &(usize, usize)| {
        Some((trace, traces.traces[trace].spans[index].parent? as usize))
    };
    successors(parent(&of), parent)
}
