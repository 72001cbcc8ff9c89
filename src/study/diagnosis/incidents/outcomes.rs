//! Incidents that no request shows: lost messages and writes, wrong orders, stuck transactions and rollbacks. They have no chains
//! of causes, so their root causes come from the counters of the run.

use super::triggers::trigger;
use crate::causes::{clause, factor};
use crate::content::diagnosis::{Factor, Incident, Reason, Symptom};
use crate::evidence::events::{Event, window_at};
use crate::evidence::view::View;
use crate::units::ended;
use itertools::Itertools;
use record::mechanism::Mechanism as M;
use record::{Entry, RunRecord, edge};
use sorted::Order;
use std::cmp::Reverse;

/// One way in which the harm of an incident came about.
#[derive(Clone)]
struct Source<'a> {
    count: u64,
    mechanism: M,
    at: &'a str,
    words: String,
    /// The deployment or the config change behind it.
    change: Option<&'a Entry>,
}

impl<'a> Source<'a> {
    fn new(count: u64, (mechanism, at): (M, &'a str), words: String) -> Self {
        Self {
            count,
            mechanism,
            at,
            words,
            change: None,
        }
    }

    fn of_change(count: u64, change: &'a Entry, words: String) -> Self {
        Self {
            change: Some(change),
            ..Self::new(count, (M::Errors, change.word("service")), words)
        }
    }
}

/// `known` are the incidents of requests and messages.
pub(super) fn all(record: &RunRecord, known: &[Incident]) -> Vec<Incident> {
    let mut all = Vec::new();
    if let Some(orders) = &record.orders {
        all.extend(incident(
            record,
            (Symptom::WrongOrders, "orders"),
            orders.count("placed"),
            wrong_orders(record, orders, known),
        ));
    }
    for (name, queue) in &record.queues {
        let subject = format!("queues.{name}");
        all.extend(incident(
            record,
            (Symptom::Lost, &subject),
            queue.count("published"),
            lost_messages(record, name, queue),
        ));
    }
    for (name, step) in &record.transactions {
        all.extend(incident(
            record,
            (Symptom::Stuck, &format!("transactions.{name}")),
            step.count("started"),
            vec![stuck(record, name, step)],
        ));
    }
    for (name, group) in &record.groups {
        let subject = format!("groups.{name}");
        all.extend(incident(
            record,
            (Symptom::LostWrites, &subject),
            group.count("acknowledged"),
            lost_writes(name, group),
        ));
    }
    for change in &record.deployments {
        let mut triggers = known
            .iter()
            .chain(&all)
            .flat_map(|incident| &incident.triggers);
        let event = Event::of_change(record, change);
        if event.is_none_or(|event| triggers.all(|trigger| trigger.path.as_deref() != event.id)) {
            let own = incident(
                record,
                (Symptom::RolledBack, change.word("service")),
                change.count("began"),
                vec![rollback(change)],
            );
            let span_s = change
                .mean("began_s")
                .zip(change.mean("total_s"))
                .map(|(from, length)| [from, from + length]);
            let windows = span_s
                .map(|[from, to]| window_at(record, from)..window_at(record, to.next_down()) + 1);
            all.extend(own.map(|incident| Incident {
                span_s,
                windows,
                ..incident
            }));
        }
    }
    all
}

pub(super) fn misses(record: &RunRecord, subject: &str, objectives: &[&str]) -> bool {
    let mut missed = record
        .slo
        .iter()
        .filter(|objective| !objective.met && objective.value.is_some());
    missed.any(|missed| missed.workload == subject && objectives.contains(&&*missed.objective))
}

fn incident(
    record: &RunRecord,
    (symptom, subject): (Symptom, &str),
    total: u64,
    mut sources: Vec<Source<'_>>,
) -> Option<Incident> {
    sources.retain(|source| source.count > 0);
    sources.order_by_key(|source| Reverse(source.count));
    let route = vec![edge::callee(sources.first()?.at).to_owned()];
    let affected = sources.iter().map(|source| source.count).sum();
    let events = sources
        .iter()
        .filter_map(|source| Event::of_change(record, source.change?))
        .unique_by(|event| event.id);
    let root_causes = sources.iter().map(|source| -> Factor {
        factor(
            &View::whole(record),
            Reason::new(source.mechanism, source.at),
            source.count as f64 / affected as f64,
            vec![source.words.clone()],
        )
    });
    Some(Incident {
        symptom,
        subject: subject.to_owned(),
        span_s: None,
        burst: None,
        misses_slo: misses(record, subject, &["wrong", "lost", "stuck", "lost_writes"]),
        affected,
        total: total.max(affected),
        workloads: Vec::new(),
        windows: None,
        is_ordinary: false,
        preceded_by: None,
        triggers: events.map(|event| trigger(record, event)).collect(),
        root_causes: root_causes.collect(),
        limits: Vec::new(),
        made_worse: Vec::new(),
        route,
    })
}

/// Dead letters have chains, and so are an incident of their own.
fn lost_messages<'a>(record: &RunRecord, name: &'a str, queue: &Entry) -> Vec<Source<'a>> {
    let is_purged = record
        .clues
        .limits
        .events
        .iter()
        .any(|event| event.path == format!("queues.{name}.purge_at"));
    let dropped = match (is_purged, View::whole(record).is_full(name)) {
        (true, true) => "are purged, or dropped by the full queue",
        (true, false) => "are purged",
        (false, true) => "are dropped by the full queue",
        (false, false) => "are dropped, by a full queue or an unclean election",
    };
    let source = |key, mechanism, words| {
        Source::new(
            queue.count(key),
            (mechanism, name),
            format!("messages of `{name}` {words}"),
        )
    };
    vec![
        source("expired", M::Prefetch, "expire before a consumer is free"),
        source("dropped", M::QueueFull, dropped),
        source(
            "lost_after_publish",
            M::Broker,
            "are not stored, although their `publish` has succeeded",
        ),
    ]
}

fn lost_writes<'a>(name: &'a str, group: &Entry) -> Vec<Source<'a>> {
    let (lost, split) = (
        group.count("lost_writes.count") + group.count("lost_writes.at_least"),
        group.count("split_brain.writes"),
    );
    let split_brain = format!(
        "the old primary of `{name}` still takes writes after its successor is promoted (split brain)"
    );
    let lag = format!("the standby of `{name}` is promoted before the last writes have reached it");
    vec![
        Source::new(split, (M::Failover, name), split_brain),
        Source::new(lost - split, (M::Replication, name), lag),
    ]
}

fn stuck<'a>(record: &RunRecord, name: &'a str, step: &Entry) -> Source<'a> {
    let coordinator = edge::service(name);
    let calls = record
        .calls
        .iter()
        .filter(|(call, _)| edge::caller(call) == coordinator);
    let failures = calls.flat_map(|(call, entry)| {
        entry
            .kinds("failed")
            .into_iter()
            .flatten()
            .map(move |(outcome, times)| (*times, call, outcome))
    });
    let worst = failures.max().map(|(_, call, outcome)| {
        format!(
            ": `{}` {} again and again",
            edge::target(call),
            ended(outcome)
        )
    });
    let words = format!(
        "the undo or confirmation never succeeds{}",
        worst.unwrap_or_default()
    );
    Source::new(step.count("stuck"), (M::Participant, coordinator), words)
}

/// For each wrong state, the most frequent of the things that can lead to it. Orders are not followed one by one.
fn wrong_orders<'a>(
    record: &'a RunRecord,
    orders: &Entry,
    known: &'a [Incident],
) -> Vec<Source<'a>> {
    let of_changes = |key: &'static str, words: fn(String) -> String| {
        record
            .deployments
            .iter()
            .map(move |change| Source::of_change(change.count(key), change, words(change.label())))
    };
    let of_incidents = |symptom, words: &'static str| {
        known
            .iter()
            .filter(move |incident| incident.symptom == symptom)
            .filter_map(move |incident| {
                let root = incident.root_causes.first()?;
                let why = clause(&Reason::new(root.mechanism, &root.at));
                Some(Source::new(
                    incident.affected,
                    (root.mechanism, &root.at),
                    format!("{words}, as {why}"),
                ))
            })
    };
    let retries = record.calls.iter().map(|(call, entry)| {
        let words = format!(
            "`{}` repeats calls to `{}`, and a write lacks `once`",
            edge::caller(call),
            edge::target(call)
        );
        let repeats = entry.count("attempts").saturating_sub(entry.count("calls"));
        Source::new(repeats, (M::Retries, call), words)
    });
    let repeats = record.queues.iter().flat_map(|(name, queue)| {
        let words = |how| format!("messages of `{name}` are {how}, and a write lacks `once`");
        [
            Source::new(
                queue.count("duplicates"),
                (M::Redelivery, name),
                words("handled twice"),
            ),
            Source::new(
                queue
                    .count("redelivered")
                    .saturating_sub(queue.count("duplicates")),
                (M::Redelivery, name),
                words("delivered again after a part of their handler has run"),
            ),
            Source::new(
                queue.count("replayed"),
                (M::Redelivery, name),
                words("replayed"),
            ),
        ]
    });
    let reservations = record
        .transactions
        .iter()
        .filter(|(_, step)| step.word("protocol") == "tcc");
    let lapses = reservations.map(|(name, step)| {
        let words =
            format!("reservations of `{name}` are cancelled, although their transaction commits");
        let lapsed = step
            .count("compensations")
            .saturating_sub(step.count("aborted"));
        Source::new(lapsed, (M::Transaction, edge::service(name)), words)
    });
    let missing = record
        .queues
        .iter()
        .flat_map(|(name, queue)| lost_messages(record, name, queue))
        .chain(of_incidents(
            Symptom::DeadLetters,
            "their messages become dead letters",
        ))
        .chain(of_incidents(Symptom::Degraded, "a step is left out"))
        .chain(of_changes("lost_writes", |label| {
            format!("the rollback of `{label}` undoes correct writes")
        }));
    let states = [
        (
            "corrupt",
            Vec::from_iter(of_changes("wrong_writes", |label| {
                format!("`{label}` writes wrong data, which is not undone")
            })),
        ),
        ("duplicated", retries.chain(repeats).collect()),
        ("lost", missing.chain(lapses).collect()),
        (
            "stuck",
            of_incidents(Symptom::Failed, "requests fail after some of their writes").collect(),
        ),
    ];
    let sources = states.into_iter().map(|(state, sources)| {
        let likeliest = sources
            .into_iter()
            .filter(|source| source.count > 0)
            .max_by_key(|source| source.count);
        let source = likeliest.unwrap_or_else(|| {
            Source::new(0, (M::Unknown, ""), "the cause is not known".to_owned())
        });
        Source {
            count: orders.count(state),
            words: format!("orders are {state}: {}", source.words),
            ..source
        }
    });
    sources.collect()
}

fn rollback(change: &Entry) -> Source<'_> {
    let alarm = match (change.count("false_alarms"), change.count("detected")) {
        (1.., _) => "a false alarm starts its rollback",
        (0, 1..) => "an alarm starts its rollback",
        (0, 0) => "it is rolled back as planned",
    };
    Source::of_change(change.count("rolled_back"), change, alarm.to_owned())
}
