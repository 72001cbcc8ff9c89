//! What `check` says about services that share nodes.

use crate::fixtures::nodes::MODEL;
use crate::support::{folder, stormglass};

#[test]
fn check_names_what_is_wrong_with_nodes_and_requests() {
    let dir = folder(&[("m.yaml", MODEL)]);
    for (set, code, words) in [
        ("run.load=3x", 0, "utilization 1.2 on node a-1"),
        (
            "services.web.requests.cpu=0.9",
            0,
            "`render` fits on no node",
        ),
        ("zones.a={nodes: 1}", 0, "have no `cores` or `memory`"),
        ("zones.a.memory=0B", 2, "a node needs some `memory`"),
        (
            "zones.a={reschedule_after: 1m}",
            2,
            "needs `cores` or `memory`",
        ),
        ("services.web.cores=0.1", 2, "the request is above `cores`"),
        ("services.web.external=true", 2, "runs on no node"),
    ] {
        let (out, err) = stormglass(dir.path(), &["check", "m.yaml", "--set", set], code);
        assert!((out.clone() + &err).contains(words), "{set}: {out}{err}");
    }
}
