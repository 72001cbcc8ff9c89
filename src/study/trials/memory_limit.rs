//! The memory budget of a study: replications that run in parallel use together about as much as a single one may,
//! whatever the number of threads. Studies do not wait for each other.
//!
//! Each replication has a share of the requests in flight. One that needs more waits until no other exceeds its
//! share, and can then use everything that its limits allow. Waiting changes nothing in a world, so results do
//! not depend on threads or timing. A world that is large from its start waits before it is built.

use cluster::{Limits, World};
use measure::topology::topology;
use model::{Discovery, Model, Service};
use policy::config::BalancerConfig;
use record::error::StudyError;
use record::{LinkKind, NodeKind};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Condvar, Mutex, PoisonError};

/// Worlds that need fewer bytes than this at their start are not looked at.
const SMALL: u64 = 512 << 20;

/// Lets one replication at a time exceed its share.
#[derive(Debug, Default)]
pub(crate) struct MemoryBudget {
    is_taken: Mutex<bool>,
    given_back: Condvar,
}

impl MemoryBudget {
    fn take(&self) {
        let is_taken = self.is_taken.lock().unwrap_or_else(PoisonError::into_inner);
        let waited = self.given_back.wait_while(is_taken, |is_taken| *is_taken);
        *waited.unwrap_or_else(PoisonError::into_inner) = true;
    }
}

/// The share of one replication. Must be dropped after its world.
#[derive(Debug)]
pub(crate) struct MemoryShare {
    budget: Arc<MemoryBudget>,
    needs_much_memory: Arc<AtomicBool>,
}

impl MemoryShare {
    /// Waits if a world of this model is large from its start.
    pub(crate) fn of(model: &Model, budget: &Arc<MemoryBudget>) -> Self {
        let needs_much_memory = records(model).is_some();
        if needs_much_memory {
            budget.take();
        }
        Self {
            budget: Arc::clone(budget),
            needs_much_memory: Arc::new(needs_much_memory.into()),
        }
    }

    /// Makes a world wait before it exceeds its share.
    pub(crate) fn bound(&self, world: &mut World, limits: &Limits) {
        let threads = rayon::current_num_threads();
        if threads > 1 && !self.needs_much_memory.load(Relaxed) {
            let (budget, needs_much_memory) = (
                Arc::clone(&self.budget),
                Arc::clone(&self.needs_much_memory),
            );
            world.alarm_at_in_flight(limits.in_flight / threads, move || {
                budget.take();
                needs_much_memory.store(true, Relaxed);
            });
        }
    }
}

impl Drop for MemoryShare {
    fn drop(&mut self) {
        if self.needs_much_memory.load(Relaxed) {
            let is_taken = self.budget.is_taken.lock();
            *is_taken.unwrap_or_else(PoisonError::into_inner) = false;
            self.budget.given_back.notify_one();
        }
    }
}

/// Refuses a model whose world cannot be built in the memory that this process can get.
///
/// # Errors
/// [`StudyError::TooLarge`].
pub fn check_memory(model: &Model) -> Result<(), StudyError> {
    let Some((bytes, caller, service)) = records(model).filter(|(bytes, ..)| !can_get(*bytes))
    else {
        return Ok(());
    };
    let largest = bytes_per_record(&model.services[service]).max_by_key(|(_, bytes)| *bytes);
    Err(StudyError::TooLarge {
        gigabytes: bytes as f64 / 1e9,
        caller: model.services[caller].name.clone(),
        callers: model.slots(caller),
        service: model.services[service].name.clone(),
        instances: model.slots(service),
        key: largest.map_or("balancer", |(key, _)| key),
    })
}

/// The bytes in which calling instances keep their records of called ones, and the two services that need most. They
/// grow with the product of the numbers of instances. `None` if they are few.
fn records(model: &Model) -> Option<(u64, usize, usize)> {
    let slots = |service| u64::from(model.slots(service));
    let of_one_caller = |service: usize| {
        let bytes = bytes_per_record(&model.services[service]).map(|(_, bytes)| bytes);
        bytes.sum::<u64>() * slots(service)
    };
    let all = 0..model.services.len();
    let callers: u64 = all.clone().map(slots).sum();
    if callers.saturating_mul(all.map(of_one_caller).sum()) < SMALL {
        return None;
    }
    let topology = topology(model);
    let first = (topology.nodes.iter()).position(|node| node.kind == NodeKind::Service)?;
    let service =
        |node: usize| (topology.nodes[node].kind == NodeKind::Service).then(|| node - first);
    let calls = topology
        .links
        .iter()
        .filter(|link| link.kind == LinkKind::Call);
    let pairs = calls.filter_map(|link| service(link.from).zip(service(link.to)));
    let needs =
        pairs.map(|(caller, called)| (slots(caller) * of_one_caller(called), caller, called));
    let bytes: u64 = needs.clone().map(|(bytes, ..)| bytes).sum();
    let (_, caller, called) = needs.max()?;
    (bytes >= SMALL).then_some((bytes, caller, called))
}

/// By setting: what a caller keeps for each instance of a service, as measured with 1,000 callers of 2,000 instances.
fn bytes_per_record(service: &Service) -> impl Iterator<Item = (&'static str, u64)> {
    let balancer = match service.balancing.balancer {
        BalancerConfig::LeastRequests { .. } => 4,
        BalancerConfig::PeakEwma { .. } => 24,
        // 128 places on a ring.
        BalancerConfig::ConsistentHash { .. } => 128 * 16,
        _ => 0,
    };
    let ejection = service.balancing.outlier_ejection.map_or(0, |_| 32);
    let discovery = if service.discovery == Discovery::Static {
        0
    } else {
        10
    };
    [
        ("balancer", balancer),
        ("outlier_ejection", ejection),
        ("discovery", discovery),
    ]
    .into_iter()
}

/// Whether the system grants so many bytes, and the limit of a container allows them. None of them is touched.
fn can_get(bytes: u64) -> bool {
    #[cfg(feature = "files")]
    if super::machine::memory_limit().is_some_and(|limit| bytes >= limit) {
        return false;
    }
    let mut reserved = Vec::<u8>::new();
    let is_granted =
        usize::try_from(bytes).is_ok_and(|bytes| reserved.try_reserve_exact(bytes).is_ok());
    // An allocation that is never used may be optimised away.
    std::hint::black_box(&reserved);
    is_granted
}
