//! Chains of causes in words.

use crate::causes::plain_clause as clause;
use crate::content::diagnosis::Reason;
use crate::units::ended;
use itertools::Itertools;
use record::edge::{callee, caller, target};
use record::mechanism::Mechanism;
use record::{Cause, CauseKind};

/// `circuit breaker` of `circuit_breaker`.
fn layer(how: Option<&str>) -> String {
    how.unwrap_or("policy").replace('_', " ")
}

/// One link of a chain, in few words.
pub(super) fn link(cause: &Cause) -> String {
    let at = &cause.at;
    let to = target(at);
    let how = cause.how.as_deref();
    let due = cause.due_to.as_ref().map(|due| due.label.as_str());
    let under = due.map_or(String::new(), |label| format!(" ({label})"));
    // The event at a queue may have hit another instance of the service.
    let beside = due.map_or(String::new(), |label| format!(" (meanwhile: {label})"));
    match cause.what {
        _ if let (Some(Mechanism::Leak | Mechanism::Connections), Some(label)) =
            (cause.mechanism(), due) =>
        {
            label.to_owned()
        }
        _ if let (CauseKind::Held | CauseKind::Locked, Some(mechanism), Some(_)) =
            (cause.what, cause.mechanism(), how) =>
        {
            clause(&Reason::new(mechanism, at))
        }
        CauseKind::Failed => format!("{to} {}", ended(how.unwrap_or("error"))),
        CauseKind::Waiting => format!("waiting for {to}"),
        CauseKind::BackingOff => format!("before a retry of {to}"),
        CauseKind::Refused => format!("{} of {} refuses {to}", layer(how), caller(at)),
        CauseKind::Held => format!("held back by a limit of {} for {to}", caller(at)),
        CauseKind::Changed => format!("{at} runs {}", due.unwrap_or("another version")),
        CauseKind::Queued => format!("in the queue of {at}{beside}"),
        CauseKind::Full => format!("queue of {at} full{beside}"),
        CauseKind::Overdue => format!("too long in the queue of {at}{beside}"),
        CauseKind::Connection => format!("waiting for a connection of {at}"),
        CauseKind::NoConnection => format!("no connection of {at} free in time"),
        CauseKind::Admission => format!("admission of {at} refuses"),
        CauseKind::InVain => format!("{at} works for a caller that has given up"),
        CauseKind::Missed => format!("{at} misses its cache"),
        CauseKind::Computing => format!("{at} computes{under}"),
        CauseKind::Paced => format!("{at} makes it wait for its rate limit"),
        CauseKind::Sleeping => format!("{at} is in a wait step{under}"),
        CauseKind::Failing => format!("{at} fails{under}"),
        CauseKind::Conflict => format!("a write of {at} loses a conflict"),
        CauseKind::Down => format!("an instance of {at} is down{under}"),
        CauseKind::Paused => format!("an instance of {at} is paused{under}"),
        CauseKind::NoInstance => format!("{} knows no instance for {to}{under}", caller(at)),
        CauseKind::Ejected => {
            let (caller, service) = (caller(at), callee(at));
            format!("outlier ejection leaves {caller} no instance of {service}{under}")
        }
        CauseKind::Locked => format!("a key at {at} is locked by another transaction"),
        CauseKind::Lost => format!("a message between {} and {to} is lost{under}", caller(at)),
        CauseKind::Travelling => {
            format!(
                "a message between {} and {to} is delayed{under}",
                caller(at)
            )
        }
        CauseKind::Leaderless => format!("{at} has no leader{under}"),
        CauseKind::ReadOnly => format!("a write reaches the old, read-only primary of {at}{under}"),
        CauseKind::OutOfMemory => format!("an instance of {at} ran out of memory"),
        CauseKind::AwaitingInstance => format!("waiting for an instance of {at} to start{under}"),
        CauseKind::Replicating => format!("{at} replicates{under}"),
        CauseKind::Transaction => format!("in a transaction of {at}"),
        CauseKind::Aborted => format!("a transaction of {at} is aborted"),
        CauseKind::Publishing => format!("publishing to {at}"),
        CauseKind::QueueFull => format!("{at} refuses a message"),
        CauseKind::Unknown => "nothing more is known".to_owned(),
    }
}

/// A whole chain, from the user down.
pub(super) fn chain(outcome: &str, links: &[Cause]) -> String {
    let mut words = ended(outcome).to_owned();
    // Links of different calls may read alike.
    for link in links.iter().map(link).dedup() {
        words += &format!(" ← {link}");
    }
    if links.is_empty() {
        words.push_str(" ← rarer causes");
    }
    words
}
