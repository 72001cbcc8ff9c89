//! Names the spans that have a raw path, once all of them are read.

use super::{Name, QUALIFIER, SpanKind, Spans};
use crate::naming::{MASK, Source, path};
use std::collections::BTreeMap;

/// The spans whose paths are compared: those of one kind in a service, and for calls those to one peer.
type Group = (Name, SpanKind, Name);

#[derive(Default)]
struct Seen {
    requests: f64,
    /// The retries and the parts of a request usually follow each other, and count once.
    last_trace: Option<u64>,
    settled: Name,
}

impl Spans {
    /// Leaves out the segments of raw paths that may be values. Those that are [`Source::Shortened`] then have lost one.
    pub fn settle_paths(&mut self, is_known: &dyn Fn(&str) -> bool) {
        let mut groups: BTreeMap<Group, BTreeMap<Name, Seen>> = BTreeMap::new();
        for span in self.all.iter().filter(|span| span.source == Source::Path) {
            let operations = groups.entry(group_of(span)).or_default();
            let seen = operations.entry(span.operation).or_default();
            if seen.last_trace.replace(span.trace) != Some(span.trace) {
                seen.requests += 1.0;
            }
        }
        for operations in groups.values_mut() {
            let mut paths = Vec::new();
            let mut qualifiers = Vec::new();
            for (operation, seen) in operations.iter() {
                let text = self.names.text(*operation);
                let (path, qualifier) = text.split_at(text.find(QUALIFIER).unwrap_or(text.len()));
                paths.push((path, seen.requests));
                qualifiers.push(qualifier.to_owned());
            }
            let settled = path::settle(&paths, MASK, is_known);
            for ((seen, path), qualifier) in operations.values_mut().zip(settled).zip(qualifiers) {
                seen.settled = self.names.number(&(path + &qualifier));
            }
        }
        for span in self.all.iter_mut().filter(|it| it.source == Source::Path) {
            let settled = groups[&group_of(span)][&span.operation].settled;
            span.source = if settled == span.operation {
                Source::Whole
            } else {
                Source::Shortened
            };
            span.operation = settled;
        }
    }
}

fn group_of(span: &super::Span) -> Group {
    let peer = if span.kind.is_outgoing() {
        span.peer
    } else {
        Name::NONE
    };
    (span.service, span.kind, peer)
}
