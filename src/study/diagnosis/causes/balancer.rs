//! A balancer that prefers instances which fail fast, because they have no request in flight.
//!
//! No chain shows this, as each request only meets a bad instance. It shows in how many of them do.

use super::rule::Rule;
use super::{clause, factor, rows};
use crate::content::diagnosis::{Factor, Reason};
use crate::content::explanation::RootKind;
use crate::evidence::view::View;
use crate::evidence::witness::{FIGURES_MARGIN, Witness, core_windows, leading};
use record::mechanism::Mechanism as M;
use record::{CauseKind, Feature, RunRecord, edge};

/// Bad instances are preferred if they get so many times their share of the attempts.
const MIN_PREFERENCE: f64 = 1.5;
/// With fewer failures, that may be chance: it is three standard deviations above an even share.
const MIN_FAILURES: f64 = 54.0;

pub(super) const RULES: &[Rule] = &[Rule::new(
    M::Balancer,
    RootKind::Down,
    "the balancer of {at} prefers instances that fail fast",
)
.keys(&["balancer"])
.rows(rows::INSTANCES)];

/// The part of a root cause that is due to the balancer: the failures beyond the share of the bad instances.
pub(crate) fn part_of(
    record: &RunRecord,
    cause: &Factor,
    witnesses: &[&Witness<'_>],
) -> Option<Factor> {
    let view = View {
        record,
        windows: core_windows(witnesses.iter().copied(), FIGURES_MARGIN),
    };
    let service = edge::callee(&cause.at);
    let balancer = if view.has(service, Feature::LeastRequests) {
        "least_requests"
    } else if view.has(service, Feature::PeakEwma) {
        "peak_ewma"
    } else {
        return None;
    };
    let even_share = match cause.mechanism {
        M::StaleEndpoints => view.instances_up(service).map(|(up, all)| 1.0 - up / all)?,
        M::Errors => {
            let settings = view.service(service)?;
            f64::from(settings.failing_fast?) / f64::from(settings.instances)
        }
        _ => return None,
    };
    let (call, _) = leading(witnesses.iter().copied(), |witness| {
        let mut above = witness.chain[..witness.root].iter();
        let call = match above.rfind(|link| link.what == CauseKind::Failed) {
            Some(failed) => &*failed.at,
            None => view.edge_of(&witness.row?.workload)?,
        };
        (edge::callee(call) == service).then_some(call)
    })?;
    let series = record.series.edges.get(call)?;
    let failed_share = 1.0 - view.mean(&series.succeeded)? / view.mean(&series.attempts)?;
    let preference = cause.share * failed_share / even_share;
    let failures: f64 = witnesses.iter().map(|witness| witness.weight).sum();
    if preference < MIN_PREFERENCE || failures < MIN_FAILURES {
        return None;
    }
    let reason = Reason::new(M::Balancer, service);
    let words = format!("{} (`{balancer}`)", clause(&reason));
    let share = cause.share * (1.0 - 1.0 / preference);
    Some(factor(&view, reason, share, vec![words]))
}
