//! The evidence for one root cause of an incident, and the questions that several rules ask of it.

use crate::content::diagnosis::Reason;
use crate::evidence::view::View;
use crate::evidence::witness::{Witness, leading, ranked};
use record::mechanism::Mechanism;
use record::{Cause, CauseKind, edge};

/// A statement about the evidence is made without its share if it holds for this much, so that no other one holds for more.
pub(super) const MIN_SHARE_OF_EVIDENCE: f64 = 0.5;
/// A second holder is named if it has this part of the share of the first.
const SIMILAR_SHARE: f64 = 0.5;
const REQUESTS: &str = "requests for";

pub(super) struct Case<'a> {
    /// The time in which most of the evidence lies.
    pub(super) view: View<'a>,
    pub(super) mechanism: Mechanism,
    pub(super) at: &'a str,
    /// The clause of its rule.
    pub(super) clause: String,
    pub(super) witnesses: &'a [&'a Witness<'a>],
    /// What most holders wait for, or the failure to which the mechanism mostly reacts; and its main clause.
    pub(super) behind: Option<(Reason, String)>,
}

impl<'a> Case<'a> {
    pub(super) fn service(&self) -> &'a str {
        edge::callee(self.at)
    }

    /// The key that most of the evidence has.
    pub(super) fn most<K: Ord>(&self, key: impl Fn(&'a Witness<'a>) -> Option<K>) -> Option<K> {
        most(self.witnesses.iter().copied(), key)
    }

    /// What the record calls the thing that the root cause is due to, such as `liveness probe of web`.
    pub(super) fn due_to(&self) -> Option<&'a str> {
        self.most(|witness| Some(&*witness.chain.get(witness.root)?.due_to.as_ref()?.label))
    }

    /// The same where it begins with the name of a service, as `api leaks memory` does. Quotes keep that name from
    /// getting a capital at the start of a sentence.
    pub(super) fn due_to_as_clause(&self) -> Option<String> {
        let (service, rest) = self.due_to()?.split_once(' ')?;
        Some(format!("`{service}` {rest}"))
    }

    /// The call for which those wait that hold the resource.
    pub(super) fn awaited(&self) -> Option<&'a str> {
        self.most(awaited)
    }

    /// The endpoints whose requests were seen to hold the resource, with their shares; the largest first.
    fn sampled_holders(&self) -> Vec<(&'a str, f64)> {
        let held = self
            .witnesses
            .iter()
            .filter_map(|witness| Some((holder(witness)?, witness.weight)));
        let (all, known) = (
            self.witnesses
                .iter()
                .map(|witness| witness.weight)
                .sum::<f64>(),
            ranked(held),
        );
        if known.iter().map(|(_, weight)| weight).sum::<f64>() < MIN_SHARE_OF_EVIDENCE * all {
            return Vec::new();
        }
        shares(known)
    }

    /// The endpoints of the service by their shares of its requests in progress. At a call, only those of its caller count.
    fn requests_in_progress(&self) -> Vec<(&'a str, f64)> {
        let calls = self.view.record.series.edges.iter().filter(|(call, _)| {
            edge::callee(call) == self.service()
                && (edge::caller(self.at) == self.at || edge::caller(call) == edge::caller(self.at))
        });
        let open = calls.filter_map(|(call, series)| {
            Some((edge::target(call), self.view.mean(&series.in_flight)?))
        });
        shares(ranked(open.filter(|(_, requests)| *requests > 0.0)))
    }

    /// The endpoint whose requests hold most of the resource.
    pub(super) fn holder(&self) -> Option<&'a str> {
        let crowd = || (self.mechanism == Mechanism::Cores).then(|| self.requests_in_progress());
        Some(
            self.sampled_holders()
                .first()
                .copied()
                .or_else(|| crowd()?.first().copied())?
                .0,
        )
    }

    /// A clause about workers, connections, slots or locks, with who holds them and what those do meanwhile.
    pub(super) fn with_holders(&self, state: String) -> String {
        let holders = self.sampled_holders();
        let first = holders.first().map(|(first, _)| *first);
        let own = || (self.witnesses.iter().copied()).filter(|witness| holder(witness) == first);
        let is_connecting = |witness: &Witness<'_>| {
            (witness.behind().iter().any(|link| link.is_connecting())).then_some(())
        };
        let doing = match (most(own(), is_connecting), most(own(), awaited)) {
            (Some(()), _) => Some("open connections".to_owned()),
            (None, call) => call.map(|call| format!("wait for `{}`", edge::target(call))),
        };
        // Where all requests are alike, it says nothing that they hold it.
        let are_alike = match self.mechanism {
            Mechanism::Lock => self.view.record.transactions.len() < 2,
            _ => first.is_none_or(|first| is_sole_endpoint(&self.view, first)),
        };
        let who = match holders[..] {
            _ if are_alike => None,
            [(first, part), (second, other), ..] if other >= SIMILAR_SHARE * part => {
                let [kind, other_kind] = [first, second].map(|holder| self.holders_of(holder));
                (part + other >= MIN_SHARE_OF_EVIDENCE).then(|| {
                    if kind == other_kind {
                        format!("{kind} `{first}` and `{second}`")
                    } else {
                        format!("{kind} `{first}` and {other_kind} `{second}`")
                    }
                })
            }
            [(first, MIN_SHARE_OF_EVIDENCE..), ..] => {
                Some(format!("{} `{first}`", self.holders_of(first)))
            }
            _ => None,
        };
        match (who, doing) {
            (Some(who), Some(doing)) => format!("{state}, as {who} hold them while they {doing}"),
            (Some(who), None) => format!("{state}, as {who} hold most of them"),
            (None, Some(doing)) => format!("{state}, as requests hold them while they {doing}"),
            (None, None) => state,
        }
    }

    fn holders_of(&self, endpoint: &str) -> &'static str {
        match self.mechanism {
            Mechanism::Lock => "transactions of",
            _ => runners_of(&self.view, endpoint),
        }
    }

    /// The endpoint with most of the requests in progress, if the service has others.
    pub(super) fn crowd(case: &Case<'_>) -> Option<String> {
        match case.requests_in_progress()[..] {
            [(first, part @ MIN_SHARE_OF_EVIDENCE..), (_, other), ..]
                if other < SIMILAR_SHARE * part =>
            {
                Some(format!("most requests in progress are for `{first}`"))
            }
            _ => None,
        }
    }

    /// That nothing limits the wait of the holders for a callee that an event has hit.
    pub(super) fn missing_timeout(case: &Case<'_>) -> Option<String> {
        let call = case.most(|witness| witness.event_link().and(awaited(witness)))?;
        case.view
            .lacks_timeout(call)
            .then(|| format!("the call to `{}` has no timeout", edge::target(call)))
    }
}

/// What runs the steps of an endpoint, as the words before its name.
pub(super) fn runners_of(view: &View<'_>, endpoint: &str) -> &'static str {
    let settings = view.service(edge::service(endpoint));
    let is_job = settings.is_some_and(|service| service.jobs.contains(endpoint));
    let mut calls = view.record.series.edges.keys();
    match (is_job, calls.any(|call| edge::target(call) == endpoint)) {
        (true, true) => "requests or periodic jobs of",
        (true, false) => "periodic jobs of",
        (false, true) => REQUESTS,
        // A queue delivers to it, for example.
        (false, false) => "handlers of",
    }
}

/// Whether only requests run an endpoint, and its service gets no others.
pub(super) fn is_sole_endpoint(view: &View<'_>, endpoint: &str) -> bool {
    runners_of(view, endpoint) == REQUESTS && view.endpoints_in_use(edge::service(endpoint)) < 2
}

fn most<'a, K: Ord>(
    witnesses: impl Iterator<Item = &'a Witness<'a>>,
    key: impl Fn(&'a Witness<'a>) -> Option<K>,
) -> Option<K> {
    leading(witnesses, key)
        .filter(|(_, share)| *share >= MIN_SHARE_OF_EVIDENCE)
        .map(|(key, _)| key)
}

fn shares(weights: Vec<(&str, f64)>) -> Vec<(&str, f64)> {
    let total: f64 = weights.iter().map(|(_, weight)| weight).sum();
    weights
        .into_iter()
        .map(|(name, weight)| (name, weight / total))
        .collect()
}

/// Work that waits for a core has no holder of its own, but the queue before it has.
fn holder<'a>(witness: &Witness<'a>) -> Option<&'a str> {
    let links = witness.chain.iter().take(witness.root + 1).rev();
    links
        .take_while(|link| link.at == witness.place())
        .find_map(|link| link.holder())
}

fn awaited<'a>(witness: &Witness<'a>) -> Option<&'a str> {
    let is_step = |link: &&&Cause| !matches!(link.what, CauseKind::InVain | CauseKind::Missed);
    let step = witness.behind().iter().find(is_step)?;
    (step.what == CauseKind::Waiting).then_some(&*step.at)
}
