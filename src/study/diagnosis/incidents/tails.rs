//! Where the slow requests of a workload or a queue spend their time, against the others.

use crate::causes;
use crate::content::diagnosis::{Reason, Tail, TailPart};
use crate::evidence::witness::Witness;
use record::mechanism::Mechanism;
use record::profile::Profile;
use sorted::{Ordered, SortedMap};

const SLOWED_WORK: [Mechanism; 6] = [
    Mechanism::CpuThrottling,
    Mechanism::ColdCode,
    Mechanism::Contention,
    Mechanism::Cores,
    Mechanism::NodeCores,
    Mechanism::MemoryPressure,
];

pub(super) fn tail(
    subject: String,
    profile: &Profile,
    [slow, ordinary]: [&[Witness<'_>]; 2],
) -> Tail {
    let mut times = SortedMap::<Reason, (f64, f64)>::new();
    for witness in slow {
        times.entry(witness.own_wait()).or_default().0 += witness.weight;
    }
    for witness in ordinary {
        times.entry(witness.own_wait()).or_default().1 += witness.weight;
    }
    // Work that is slowed down counts as a whole under what slows it.
    let is_rest_of_work = |reason: &Reason| {
        let is_slowed = |mechanism| times.contains_key(&Reason::new(mechanism, &reason.at));
        reason.mechanism == Mechanism::SelfTime && SLOWED_WORK.into_iter().any(is_slowed)
    };
    let parts = times
        .iter()
        .map(|(reason, &(slow_ms, ordinary_ms))| TailPart {
            words: if is_rest_of_work(reason) {
                format!("the rest of the work of {}", reason.at)
            } else {
                causes::time_spent(reason)
            },
            reason: reason.clone(),
            slow_ms,
            ordinary_ms,
        });
    Tail {
        subject,
        objective: profile.objective.clone(),
        has_default_limit: profile.has_default_limit,
        limit_ms: profile.limit_ms,
        slow: profile.slow,
        ordinary: profile.ordinary,
        parts: parts
            .ordered_by(|a, b| (b.slow_ms - b.ordinary_ms).total_cmp(&(a.slow_ms - a.ordinary_ms)))
            .collect(),
    }
}
