//! A read at the owner of a store is a call, also for the warnings.

use super::Late;
use stormglass_model::{lint, read};

/// The warnings of a model in which `web` has these keys, and an endpoint that reads a store with so many replicas.
fn warnings(web: &str, replicas: u32) -> Vec<String> {
    let text = format!(
        "
services:
  web: {{{web}, endpoints: {{page: [{{compute: 5ms}}], order: [{{read: stock.items}}]}}}}
  db: {{workers: 16, endpoints: {{add: [{{write: stock.items}}]}}}}
stores: {{stock: {{owner: db, replicas: {replicas}}}}}
workloads:
  users: {{target: web.page, arrivals: {{poisson: {{rate: 10/s}}}}}}
  buyers: {{target: web.order, arrivals: {{poisson: {{rate: 2/s}}}}}}
  sellers: {{target: db.add, arrivals: {{poisson: {{rate: 2/s}}}}}}"
    );
    let loaded = read(&text, "model.yaml", &Late, &[]).unwrap_or_else(|report| panic!("{report}"));
    lint(&loaded)
        .iter()
        .map(|it| it.render(400, false))
        .collect()
}

#[test]
fn a_read_without_a_timeout_can_take_all_workers() {
    let found = warnings("workers: 16", 0);
    assert_eq!(found.len(), 1, "{found:?}");
    // Two reads a second take 16 workers in 8 s.
    assert!(found[0].contains("workers (16) in about 8s"), "{found:?}");
    assert!(
        found[0].contains("help: put each `read` from `db` into a `try`"),
        "{found:?}"
    );
    assert!(warnings("workers: 16", 1).is_empty());
}

#[test]
fn a_liveness_probe_that_reads_needs_the_owner() {
    let found = warnings("threading: async, liveness: {endpoint: order}", 0);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].contains("calls `db.stock:items`"), "{found:?}");
}
