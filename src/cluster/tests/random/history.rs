//! What each instance and each workload does in a run, without the numbers that differ between runs.

use super::check::read;
use clock::{Duration, Instant};
use model::Model;
use policy::Outcome;
use std::collections::BTreeMap;
use stormglass_cluster::{EndReason, InstanceRef, Limits, Observer, SpanFact, World};

/// One thing that was done.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Deed {
    pub(crate) at: Instant,
    /// `None` for the clients of a workload.
    pub(crate) by: Option<InstanceRef>,
    pub(crate) what: What,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum What {
    Receives,
    Sends(Option<InstanceRef>),
    Serves(u8),
    Refuses,
    Stops,
    EndsCall(u8),
}

#[derive(Default)]
struct History {
    deeds: Vec<Deed>,
    /// Where tasks run and calls are made, by their numbers.
    tasks: BTreeMap<usize, Option<InstanceRef>>,
    calls: BTreeMap<usize, Option<InstanceRef>>,
}

impl Observer for History {
    fn span(&mut self, at: Instant, fact: SpanFact) {
        let number = |outcome: Outcome| outcome as u8;
        let (by, what) = match fact {
            SpanFact::CallBegins { call, by, .. } => {
                let by = by.and_then(|task| self.tasks[&task.index()]);
                self.calls.insert(call.index(), by);
                return;
            }
            SpanFact::Branches { task, by, .. } => {
                self.tasks.insert(task.index(), self.tasks[&by.index()]);
                return;
            }
            SpanFact::Sent { task, call, to, .. } => {
                self.tasks.insert(task.index(), to);
                match self.calls.get(&call.index()) {
                    Some(by) => (*by, What::Sends(to)),
                    None => return,
                }
            }
            SpanFact::Arrives { task, at, .. } => {
                self.tasks.insert(task.index(), Some(at));
                (Some(at), What::Receives)
            }
            SpanFact::Served { task, outcome } => {
                (self.tasks[&task.index()], What::Serves(number(outcome)))
            }
            SpanFact::Refused { task, .. } => (self.tasks[&task.index()], What::Refuses),
            // A request that has waited for a connection has no known instance until that accepts it.
            SpanFact::Stopped { task } if self.tasks[&task.index()].is_none() => return,
            SpanFact::Stopped { task } => (self.tasks[&task.index()], What::Stops),
            SpanFact::CallEnds { call, outcome } => {
                (self.calls[&call.index()], What::EndsCall(number(outcome)))
            }
            _ => return,
        };
        self.deeds.push(Deed { at, by, what });
    }
}

pub(crate) fn model_of(text: &str) -> Model {
    read(text).unwrap_or_else(|error| panic!("{error}")).model
}

/// The deeds of a model before a time, sorted.
pub(crate) fn deeds(model: &Model, until: Instant) -> Vec<Deed> {
    let mut history = History::default();
    let mut world = World::new(model, model.run.seed, 0);
    let ended = world.run(&mut history, until, &Limits::default());
    assert_eq!(
        (ended.reason, ended.violations),
        (EndReason::Finished, vec![])
    );
    history.deeds.retain(|deed| deed.at < until);
    history.deeds.sort_unstable();
    history.deeds
}

/// A crash stops a request that is queued, and refuses one that admission control has yet to see. Its caller cannot tell.
pub(crate) fn results(model: &Model, end: Instant) -> Vec<Deed> {
    let mut deeds = deeds(model, end);
    deeds.retain(|deed| !matches!(deed.what, What::Stops | What::Refuses));
    deeds
}

/// The first deed that only one of two histories has, with the number of that history.
pub(crate) fn first_difference<'a>(one: &'a [Deed], other: &'a [Deed]) -> Option<(u8, &'a Deed)> {
    first_difference_beyond(Duration::ZERO, one, other)
}

/// The same where the times may differ by so much.
pub(crate) fn first_difference_beyond<'a>(
    tolerance: Duration,
    one: &'a [Deed],
    other: &'a [Deed],
) -> Option<(u8, &'a Deed)> {
    let is_same = |(a, b): &(&Deed, &Deed)| {
        (a.by, &a.what) == (b.by, &b.what) && a.at.max(b.at).since(a.at.min(b.at)) <= tolerance
    };
    let common = one.iter().zip(other).take_while(is_same).count();
    let rests = [(1, one.get(common)), (2, other.get(common))];
    let rests = rests
        .into_iter()
        .filter_map(|(number, deed)| Some((number, deed?)));
    rests.min_by_key(|(_, deed)| *deed)
}

/// A generated model with further faults before its own.
pub(crate) fn with_faults(text: &str, faults: &[String]) -> String {
    let list = format!("\nfaults:\n  - {}\n", faults.join("\n  - "));
    if text.contains("\nfaults:\n") {
        text.replacen("\nfaults:\n", &list, 1)
    } else {
        format!("{text}{list}")
    }
}
