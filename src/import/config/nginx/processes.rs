//! Unless an upstream has a `zone` of shared memory, each worker process counts `max_conns` for itself.

use super::Block;
use crate::document::Notes;
use crate::document::Sites;
use crate::proxies::group::Group;
use system::notation::{MAX_COUNT, guess};
use system::{Addition, Origin, Sourced, System};

/// With `worker_processes auto`: the cores of a usual machine, and those of a large one.
const USUAL_CORES: u32 = 8;
const MAX_CORES: u32 = 64;

/// How many processes count the connections to a server, each for itself.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Processes {
    Exactly(u32),
    OnePerCore,
    /// The main file was not imported.
    Unknown,
}

impl Processes {
    pub(super) fn of<'a>(root: &'a Block<'a>, is_whole: bool) -> Self {
        match root
            .own()
            .get("worker_processes")
            .map(|directive| directive.word(1).parse::<u32>())
        {
            Some(Ok(count)) => Self::Exactly(count.max(1)),
            Some(Err(_)) => Self::OnePerCore,
            None if is_whole => Self::Exactly(1),
            None => Self::Unknown,
        }
    }

    /// Raises the limits of the servers to those of all processes together, and returns the limit of one server.
    ///
    /// A process refuses requests while others have room, and the kernel spreads clients unevenly. So the limit that
    /// takes effect lies between that of one process and that of all.
    pub(super) fn apply(
        self,
        group: &mut Group<'_>,
        system: &mut System,
    ) -> Option<Sourced<String>> {
        if self == Self::Exactly(1) {
            return Some(group.node.declares(group.limit_of_each()?.to_string()));
        }
        let why = "would count `max_conns` in each process of nginx: add a `zone` to the upstream, and import it again";
        let values = ["bulkhead.max_concurrent", "balancer.max_per_instance"];
        system.allow(
            &group.service,
            &[group.node],
            Addition::Refused,
            &values.map(|value| (value, why)),
        );
        let each = group.limit_of_each()?;
        let text = "the upstream has no `zone`, so each of nginx's `worker_processes` counts `max_conns` for itself. \
                    The model has one limit for all";
        system.doubt_at(group.node, text);
        let (likely, most) = match self {
            Self::Exactly(count) => (count, count),
            Self::OnePerCore => (USUAL_CORES, MAX_CORES),
            Self::Unknown => return Some(group.node.declares(each.to_string())),
        };
        let total = |limit: u32, processes: u32| limit.saturating_mul(processes).min(MAX_COUNT);
        for server in &mut group.servers {
            server.limit = server.limit.map(|limit| total(limit, likely));
        }
        let range = guess::between(
            total(each, likely),
            each,
            total(each, most),
            "the requests at a server when nginx begins to refuse",
        );
        Some(Sourced::new(
            range,
            Origin::assumed("each process of nginx has its own `max_conns`"),
        ))
    }
}
