//! Every figure of a run, declared once.
//!
//! Each file below has one kind of component that is measured, such as message queues: what is counted of it, and
//! a row for each figure. The record of a run, its JSON and JSON Schema, the tables of files and pages, and the metrics of
//! experiments are made from these rows.

pub(crate) mod batch;
mod builder;
pub(crate) mod bulkhead;
pub mod busiest;
pub mod call;
mod cascade;
pub(crate) mod census;
pub mod deployment;
pub(crate) mod discovery;
pub mod group;
pub(crate) mod limit;
pub(crate) mod node;
pub mod order;
mod parts;
pub(crate) mod pool;
pub mod queue;
pub mod service;
pub(crate) mod store;
mod table;
pub mod tenants;
pub mod times;
pub mod transaction;
pub(crate) mod workload;

use builder::{Table, named};
pub use parts::ModelParts;
pub(crate) use table::Aggregation;
pub use table::{ComponentKind, Row};

use std::sync::LazyLock;

/// All kinds that have a key in the record of a run, in the order of metrics.
pub fn kinds() -> &'static [ComponentKind] {
    &kinds_of_metrics()[..kinds_of_metrics().len() - 1]
}

/// The same, and then the cascade, which is only among the `metrics` of a run.
pub fn kinds_of_metrics() -> &'static [ComponentKind] {
    static KINDS: LazyLock<Vec<ComponentKind>> = LazyLock::new(|| {
        vec![
            workload::kind(),
            service::kind(),
            node::kind(),
            pool::kind(),
            group::kind(),
            call::kind(),
            discovery::kind(),
            transaction::kind(),
            store::kind(),
            order::kind(),
            queue::kind(),
            tenants::kind(),
            deployment::kind(),
            cascade::kind(),
        ]
    });
    &KINDS
}

/// The kind whose figures have this key in results, such as `queues`.
///
/// # Panics
/// When there is none.
pub fn kind(key: &str) -> &'static ComponentKind {
    let found = kinds_of_metrics().iter().find(|kind| kind.key == key);
    found.unwrap_or_else(|| panic!("no group of metrics is called `{key}`"))
}
