//! What a signal has shown, in words.

use crate::diagnosis::causes::plain_clause as clause;
use crate::diagnosis::content::diagnosis::Reason;
use crate::diagnosis::settings::signal::Signal::{self, *};
use crate::diagnosis::settings::written::{CONFIG, ZONES};
use crate::record::edge;
use crate::record::mechanism::Mechanism as M;

pub(super) fn words(signal: Signal, at: &str) -> String {
    let (caller, target) = (edge::caller(at), edge::target(at));
    match signal {
        Of(M::Workers) | LongQueue => format!("requests queue at {at}"),
        Of(M::NoRoom) => "instances fit on no node".to_owned(),
        Of(M::ReadOnly) => {
            format!("callers keep their connections to {at} after a read-only error")
        }
        Of(mechanism) => clause(&Reason::new(mechanism, at)),
        TimedOut => format!("calls of {caller} to {target} time out"),
        Waiting => format!("{caller} keeps waiting for {target}"),
        Admitted => format!("{target} admits more requests than are served in time"),
        Rejected => format!("requests for {target} are rejected instead of waiting longer"),
        Held => format!("requests wait for their turn at {target}"),
        GaveUp | RetriedEarly => format!("the last attempt of {caller} at {target} fails"),
        BudgetSpent => format!("{caller} gives up on {target} with attempts left"),
        SlowCalls => clause(&Reason::new(M::CircuitBreaker, at)),
        BreakerClosed => {
            format!("the circuit breaker of {caller} still lets calls to {target} through")
        }
        FanOut => format!("{caller} waits for the slowest of its calls to {target}"),
        Switched => format!("the condition sends requests to {target}"),
        Exclusive => format!("one request needs all of {at}, and later ones wait behind it"),
        Connecting => format!("requests wait for new connections of {at}"),
        Closed => format!("{at} closes idle connections before its callers do"),
        Batched => format!("requests wait for their batch at {at}"),
        ScaledDown => format!("the autoscaler has removed instances of {at}"),
        NoAlarm => format!("the change of {at} can pass without an alarm"),
        Lapsed => format!("reservations of {at} end before they are confirmed"),
        Poisoned => format!("a message of {at} that crashes its consumer is not acknowledged"),
        FewInstances => format!("{at} has no instance to spare"),
        FullNodes => "the nodes are full".to_owned(),
        ScaledOut => format!("the autoscaler of {at} is at its maximum"),
        Scaling => format!("the autoscaler of {at} is behind the load"),
        Overflowed => format!("the queue of {at} is full"),
        Overdue => format!("{at} drops requests that have waited too long"),
        Missed => format!("requests miss the cache of {at}"),
        Preserved => {
            format!("self-preservation keeps lost instances of {at} in the registry")
        }
        Unnoticed | NotEjected => format!("callers still use the affected instances of {at}"),
        Ejected => format!("callers eject instances of {at}"),
        Dropped => format!("callers drop running instances of {at}"),
        Absent if at == ZONES => "lost instances are not replaced yet".to_owned(),
        Absent => format!("instances of {at} are not in service yet"),
        Replaced => format!("the rollout takes instances of {at} out of service"),
        StoppedEarly => format!("instances of {at} stop before their callers know"),
        Killed => format!("instances of {at} end with requests in flight"),
        Deposed => format!("{at} replaces a leader that has not crashed"),
        Unbuffered => format!("{at} refuses requests that wait for a leader"),
        Released if at == CONFIG => "the config change stays in effect".to_owned(),
        Released => format!("the new version of {at} stays in service"),
        Aborted => format!("transactions of {at} are aborted"),
        Locked => format!("transactions of {at} find their keys locked"),
        Undecided => format!("transactions of {at} wait for their outcome"),
        NotUndone => format!("transactions of {at} stay half done"),
        AckOverdue => format!("messages of {at} are not acknowledged in time"),
        Unacknowledged => {
            format!("messages of {at} stay with a consumer that does not acknowledge them")
        }
        Duplicated => format!("messages of {at} are handled twice"),
        DeadLettered => format!("messages of {at} use up their deliveries"),
        Expired => format!("messages of {at} expire"),
        NotPublished => format!("producers give up on messages for {at}"),
    }
}
