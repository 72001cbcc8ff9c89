//! Round robin: the instances in the order of their index.

use super::{Balancer, Usable, mix};

/// The next usable instance after the last one picked.
#[derive(Clone, Debug)]
pub struct RoundRobin {
    instances: u32,
    next: u32,
}

impl RoundRobin {
    pub(super) fn new(instances: u32, salt: u64) -> Self {
        let next = first(instances, salt);
        Self { instances, next }
    }

    #[inline]
    pub(super) fn pick(&mut self, usable: Usable<'_>) -> Option<u32> {
        let picked = match usable {
            Usable::All if self.instances == 0 => return None,
            Usable::All => self.next,
            _ => self.next_among(usable)?,
        };
        self.next = if picked + 1 >= self.instances {
            0
        } else {
            picked + 1
        };
        Some(picked)
    }

    fn next_among(&self, usable: Usable<'_>) -> Option<u32> {
        let (Ok(position) | Err(position)) = usable.search(self.next);
        Some(usable.at(position.checked_rem(usable.len(self.instances))?))
    }
}

/// Where a caller starts. Callers that start together must not all pick the same instances.
fn first(instances: u32, salt: u64) -> u32 {
    ((u128::from(mix(salt)) * u128::from(instances)) >> 64) as u32
}

impl Balancer {
    /// Lets a new round robin start at one of the first `instances`, however many more there may be later.
    pub fn start_among(&mut self, instances: u32, salt: u64) {
        match self {
            Self::RoundRobin(turns) => turns.next = first(instances, salt),
            Self::ZoneAware(balancer) => balancer.start_among(instances, salt),
            _ => {}
        }
    }
}
