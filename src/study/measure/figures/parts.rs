//! What figures need to know of a model, some of which is known only when its world is built.

use crate::exposure::Exposure;
use crate::figures::bulkhead::Slots;
use cluster::{Edge, LimitOwner, TransactionStep, World};
use model::{Model, ZoneId};
use sorted::SortedSet;
use std::sync::OnceLock;

/// The parts of a model that have figures. They are the same in every world of the model.
pub struct ModelParts<'a> {
    pub model: &'a Model,
    /// `caller->service.endpoint`; those of workloads come first.
    pub edges: Vec<String>,
    /// By edge.
    pub(crate) bulkheads: Vec<Option<Slots>>,
    /// By number of the step.
    pub transactions: Vec<TransactionStep>,
    /// By service: whether it has several instances, and the load of each is measured.
    pub(crate) has_busiest: Vec<bool>,
    /// Where concurrency limits are.
    pub(crate) limits: SortedSet<LimitOwner>,
    /// The nodes with `cores` or `memory`.
    pub(crate) nodes: Vec<(ZoneId, u32)>,
    /// Whether instances can be down at all, so that something may be sent to them.
    pub(crate) can_crash: bool,
    /// Whether it has faults, deployments or config changes.
    pub(crate) has_faults: bool,
    /// The services and workloads that each fault hits. It is computed on first use.
    pub(crate) exposure: OnceLock<Exposure>,
}

impl<'a> ModelParts<'a> {
    pub fn of(model: &'a Model, world: &World) -> Self {
        let edges = world.edges().iter();
        let name = |edge: &Edge| format!("{}->{}", edge.caller, edge.target);
        let services = world.counters.services.iter();
        Self {
            model,
            can_crash: can_crash(model),
            has_faults: model::has_disturbances(model),
            exposure: OnceLock::new(),
            edges: edges.clone().map(name).collect(),
            bulkheads: edges.map(|edge| Slots::of(model, edge)).collect(),
            transactions: world.transactions().to_vec(),
            has_busiest: services.map(|s| s.by_instance.len() > 1).collect(),
            limits: world.counters.limits.keys().copied().collect(),
            nodes: model.limited_nodes().collect(),
        }
    }
}

fn can_crash(model: &Model) -> bool {
    let mut kinds = model.faults.iter().map(|fault| &fault.kind);
    kinds.any(|kind| kind.takes_down()) || (0..model.services.len()).any(|it| model.may_crash(it))
}
