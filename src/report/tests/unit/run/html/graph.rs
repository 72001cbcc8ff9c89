//! Tests of `run::html::graph`.

use media::html::topology::{Edge, NodeBox};
use stormglass_report::run::html::graph::*;
use study::record::NodeKind;

#[test]
fn a_large_graph_keeps_what_fails_and_then_what_is_busy() {
    let boxes = ["idle", "front", "broken", "busy"].map(|name| NodeBox {
        name: name.into(),
        kind: NodeKind::Service,
        note: String::new(),
        detail: String::new(),
        busy: None,
        zones: Vec::new(),
    });
    let links = [(0, 5, 0), (2, 2, 1), (3, 900, 0)].map(|(to, ended, failed)| Edge {
        from: 1,
        to,
        label: String::new(),
        is_call: true,
        ended,
        failed,
    });
    let kept = |most| {
        let (boxes, links) = most_notable(boxes.to_vec(), links.to_vec(), most);
        let ends = |link: &Edge| format!("{}->{}", boxes[link.from].name, boxes[link.to].name);
        Vec::from_iter(links.iter().map(ends))
    };
    assert_eq!(kept(2), ["front->broken"]);
    assert_eq!(kept(3), ["front->broken", "front->busy"]);
    assert_eq!(kept(4), ["front->idle", "front->broken", "front->busy"]);
}
