//! The root cause of an incident, and what made it worse.
//!
//! Each mechanism has one `Rule`, in the file of its family, beside the function that reads its evidence and writes its
//! clauses. A clause states what the evidence shows, or what the model says, and has no measured figure: those stand in the
//! rows of the rule. Names stand in backquotes.

pub(super) mod balancer;
mod capacity;
mod case;
mod instances;
mod messages;
mod policies;
mod pools;
mod rows;
mod rule;
mod work;
pub(super) mod worse;

use super::content::diagnosis::{Factor, Reason, sentence};
use super::evidence::view::View;
use super::evidence::witness::{FIGURES_MARGIN, Harm, Witness, core_windows, leading, ranked};
use case::{Case, MIN_SHARE_OF_EVIDENCE};
pub(super) use instances::{failing_start, restarted_by};
use itertools::chain;
use record::mechanism::Mechanism as M;
use record::{Cause, CauseKind, DueKind, RunRecord, edge};
use rule::{Clause, Rule, filled};
use sorted::Order;

pub const RULES: [&[Rule]; 7] = [
    balancer::RULES,
    capacity::RULES,
    pools::RULES,
    instances::RULES,
    policies::RULES,
    messages::RULES,
    work::RULES,
];

/// Where the load or the slowness of any mechanism may come from.
const ORIGINS: [Clause; 2] = [cold_code, cache_misses];
/// What may make any mechanism worse.
const AGGRAVATIONS: [Clause; 1] = [policies::retries_to_same_instance];

pub(super) fn rule(mechanism: M) -> &'static Rule {
    let mut all = RULES.into_iter().flatten();
    all.find(|rule| rule.mechanism == mechanism)
        .expect("each mechanism has a rule")
}

/// What a mechanism does at its place.
pub(super) fn clause(reason: &Reason) -> String {
    filled(rule(reason.mechanism).clause, &reason.at, "`")
}

/// The same for charts and chains, which quote no name.
pub(super) fn plain_clause(reason: &Reason) -> String {
    filled(rule(reason.mechanism).clause, &reason.at, "")
}

pub(super) fn label(reason: &Reason) -> String {
    let is_admission = reason.mechanism == M::RateLimit && edge::caller(&reason.at) == reason.at;
    filled(
        rule(if is_admission {
            M::LoadShedding
        } else {
            reason.mechanism
        })
        .label,
        &reason.at,
        "",
    )
}

pub(super) fn time_spent(reason: &Reason) -> String {
    filled(rule(reason.mechanism).time, &reason.at, "")
}

/// The factor of witnesses with the same root cause.
pub(super) fn root_cause(record: &RunRecord, witnesses: &[&Witness<'_>], share: f64) -> Factor {
    let reason = witnesses[0].reason();
    let view = View {
        record,
        windows: core_windows(witnesses.iter().copied(), FIGURES_MARGIN),
    };
    let rests = Vec::from_iter(witnesses.iter().map(|witness| Witness {
        window: witness.window,
        ..Witness::new(
            &view,
            witness.behind().iter().copied(),
            witness.weight,
            Harm::Failure,
        )
    }));
    let behind = leading(&rests, |rest| {
        (rest.mechanism != M::Unknown).then(|| rest.reason())
    });
    let told = |behind: &Reason| {
        let own = Vec::from_iter(rests.iter().filter(|rest| rest.reason() == *behind));
        root_cause(record, &own, share).clauses.swap_remove(0)
    };
    let case = Case {
        view,
        mechanism: reason.mechanism,
        at: &reason.at,
        clause: clause(&reason),
        witnesses,
        behind: behind
            .iter()
            .find(|(_, share)| *share >= MIN_SHARE_OF_EVIDENCE)
            .map(|(behind, _)| (behind.clone(), told(behind))),
    };
    let rule = rule(reason.mechanism);
    let main = (rule.tell)(&case).unwrap_or(case.clause.clone()) + &step(&case).unwrap_or_default();
    let besides = ORIGINS.iter().chain(rule.besides).chain(&AGGRAVATIONS);
    let clauses = chain([main], besides.filter_map(|clause| clause(&case)));
    Factor {
        holder: case.holder().map(str::to_owned),
        behind: behind.map(|(behind, _)| behind),
        ..factor(&case.view, reason.clone(), share, clauses.collect())
    }
}

fn cold_code(case: &Case<'_>) -> Option<String> {
    let service = case.most(|witness| {
        let mut links = witness.chain.iter();
        links
            .find(|link| {
                link.due_to
                    .as_ref()
                    .is_some_and(|due| due.kind == DueKind::ColdCode)
            })
            .map(|link| &*link.at)
    })?;
    (case.mechanism != M::ColdCode).then(|| clause(&Reason::new(M::ColdCode, service)))
}

fn cache_misses<'a>(case: &Case<'a>) -> Option<String> {
    let is_load = case.mechanism.grows_with_load();
    let owner = |links: &[&'a Cause]| {
        Some(
            &links
                .iter()
                .rfind(|link| link.what == CauseKind::Missed)?
                .at,
        )
    };
    // Those that have missed may be few, and still hold what all others wait for.
    let of_holders = || {
        let (holder, chains) = (case.holder()?, &case.view.record.causes.chains);
        let rows = case.witnesses.iter().filter_map(|witness| witness.row);
        let owners = rows.filter_map(|row| {
            let links = Vec::from_iter(&chains[row.chain as usize]);
            let call = links
                .iter()
                .position(|link| edge::target(&link.at) == holder)?;
            Some((owner(&links[..call]), row.count as f64))
        });
        ranked(owners).first()?.0
    };
    let owner = (case.most(|witness| owner(&witness.chain[..witness.root]))).or_else(of_holders)?;
    Some(if is_load {
        format!("the load comes from cache misses of `{owner}`")
    } else {
        format!("these calls come from cache misses of `{owner}`")
    })
}

/// A step that depends on a variable, pauses its instance, or is killed.
fn step(case: &Case<'_>) -> Option<String> {
    let label = case.most(|witness| {
        let mut causes = witness
            .chain
            .iter()
            .skip(witness.root)
            .filter_map(|link| link.due_to.as_ref());
        Some(&causes.find(|due| due.kind == DueKind::Step)?.label)
    })?;
    Some(format!(" ({label})"))
}

/// A factor without holders.
pub(super) fn factor(view: &View<'_>, reason: Reason, share: f64, clauses: Vec<String>) -> Factor {
    Factor {
        assumed: assumed(view.record, &reason),
        gauges: rows::gauges(view, &reason, rule(reason.mechanism).rows),
        mechanism: reason.mechanism,
        at: reason.at,
        share,
        holder: None,
        behind: None,
        words: sentence(&clauses),
        clauses,
        is_minor: false,
    }
}

/// Makes one root cause of instances that cannot start, and of the trouble of the service that their start needs.
pub(super) fn join_failed_starts(record: &RunRecord, causes: &mut Vec<Factor>) {
    if let Some(start) = causes
        .iter()
        .position(|cause| cause.mechanism == M::CannotStart)
        && let Some(call) = View::whole(record).startup_call(edge::callee(&causes[start].at))
        && let Some(needed) = causes
            .iter()
            .position(|cause| cause.mechanism != M::CannotStart && cause.at == edge::callee(call))
    {
        let mut clauses = causes[needed].clauses.clone();
        let service = edge::caller(call);
        clauses[0] = format!(
            "instances of `{service}` cannot start, because {}",
            clauses[0]
        );
        causes[needed].tell(clauses);
        let of_starts = causes[start].gauges.first().cloned();
        causes[needed].gauges.splice(0..0, of_starts);
        causes[needed].share += causes[start].share;
        causes.remove(start);
        causes.order_by(|a, b| b.share.total_cmp(&a.share));
    }
}

/// The paths of the assumed values that set a mechanism.
fn assumed(record: &RunRecord, Reason { mechanism, at }: &Reason) -> Vec<String> {
    let keys = rule(*mechanism).keys.iter();
    let mut places = Vec::from_iter(keys.map(|key| format!("services.{}.{key}", edge::callee(at))));
    let policy = View::whole(record)
        .call(at)
        .and_then(|call| call.policy.as_ref());
    places.extend(policy.map(|policy| format!("policies.{policy}")));
    places.extend(
        record
            .queues
            .contains_key(at)
            .then(|| format!("queues.{at}")),
    );
    places.extend((*mechanism == M::NodeCores).then(|| "zones".to_owned()));
    places.extend(matches!(mechanism, M::Network | M::PacketLoss).then(|| "network".to_owned()));
    let is_within = |path: &str, place: &String| {
        path.strip_prefix(place)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let paths = record
        .assumptions
        .iter()
        .flat_map(|ranges| &ranges.values)
        .map(|value| &value.path);
    paths
        .filter(|path| places.iter().any(|place| is_within(path, place)))
        .cloned()
        .collect()
}
