//! The batches of services with `batching`.

use super::{Row, Table};
use crate::metrics::Better::Neither;
use crate::metrics::Unit::{Count, Ratio};
use crate::observed::per;

/// The batches of a service that began after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Batches {
    count: u64,
    requests: u64,
    full: u64,
    max_size: u32,
}

impl Batches {
    pub(crate) fn of(batching: model::Batching) -> Self {
        Self {
            max_size: batching.max_size,
            ..Self::default()
        }
    }

    pub(crate) fn count(&mut self, size: u32) {
        self.count += 1;
        self.requests += u64::from(size);
        self.full += u64::from(size == self.max_size);
    }
}

pub(super) fn of_services() -> Vec<Row> {
    let mut t = Table::<Batches>::new(|observed, s| observed.batches.get(&s));
    t.sum("batches.count", Neither, |it| it.count)
        .help("Batches that workers began");
    t.mean("batches.size", Count, Neither, |it| {
        per(it.requests as f64, it.count as f64)
    })
    .help("Mean number of requests in a batch");
    t.ratio("batches.full", (Ratio, Neither), |it| (it.full, it.count))
        .help("Share of the batches with `max_size` requests. Busy workers have room for more while this is low");
    t.from(0).only("with `batching`", |parts, s| {
        parts.model.services[s].server.batching.is_some()
    });
    t.finish()
}
