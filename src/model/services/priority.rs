//! `priority`: callers prefer their own zone, and fail over to the others.

use super::balancer::BalancerShape;
use crate::quantity::SurplusRatio;
use crate::shape::{choice, record};
use policy::config::PriorityLevels;

record! {
    /// The caller's own zone, as far as enough of its instances are healthy; the rest goes to the other zones (Envoy).
    FailoverShape {
        /// Which zones come first.
        default zones: ZoneOrder = "own_first",
        /// How much of its usual load the remaining instances of a zone can take before requests leave it.
        default overflow: SurplusRatio = "140%",
        /// The balancer within a zone.
        default within: Box<BalancerShape> = "random",
    }
}

choice! {
    /// Which zones come first.
    "an order of zones": ZoneOrder {
        /// The zone of the caller, then all others together.
        "own_first" => OwnFirst,
    }
}

impl FailoverShape {
    /// The levels; what they do in a panic is said by the outlier ejection.
    pub(super) fn levels(&self) -> PriorityLevels {
        PriorityLevels {
            overprovisioning: self.overflow.0,
            panic_threshold: 0.0,
        }
    }
}
