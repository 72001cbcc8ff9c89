//! Tests of `traces::tree`.

use recordings::spans::Names;
use recordings::spans::{Span, SpanKind};
use traces::tree::*;

fn span(names: &mut Names, id: u64, parent: u64, service: &str, kind: SpanKind) -> Span {
    Span {
        trace: 1,
        start: id,
        id,
        parent,
        duration: 10,
        service: names.number(service),
        kind,
        ..Span::default()
    }
}

#[test]
fn a_client_and_a_server_may_share_an_identifier() {
    let mut names = Names::default();
    let spans = [
        span(&mut names, 1, 0, "web", SpanKind::Server),
        span(&mut names, 2, 1, "web", SpanKind::Client),
        span(&mut names, 2, 1, "stock", SpanKind::Server),
        span(&mut names, 3, 2, "stock", SpanKind::Client),
    ];
    let none = vec![false; names.count()];
    let tree = Tree::new(&spans, &none);
    let parents: Vec<_> = (0..4).map(|at| tree.parent(at)).collect();
    assert_eq!(parents, [None, Some(0), Some(1), Some(2)]);
    let entries: Vec<u32> = (0..4).filter(|at| tree.is_entry(*at)).collect();
    assert_eq!(entries, [0, 2]);
    assert_eq!(tree.children(1), [2]);
}

#[test]
fn a_cycle_of_parents_is_cut() {
    let mut names = Names::default();
    let spans = [(1, 2), (2, 3), (3, 1), (4, 1)]
        .map(|(id, parent)| span(&mut names, id, parent, "a", SpanKind::Unknown));
    let none = vec![false; names.count()];
    let tree = Tree::new(&spans, &none);
    let roots = (0..4).filter(|at| tree.parent(*at).is_none()).count();
    assert_eq!(roots, 1);
}
