//! Reads from a chain of causes which kinds of limits it has met, and where.

mod calls;
mod links;

use crate::diagnosis::content::diagnosis::Symptom;
use crate::diagnosis::evidence::view::View;
use crate::diagnosis::evidence::witness::MIN_LOAD_FACTOR;
use crate::diagnosis::evidence::witness::Witness;
use crate::diagnosis::settings::signal::Signal::{self, *};
use crate::diagnosis::settings::written::ZONES;
use crate::record::mechanism::{Mechanism as M, Role};
use crate::record::profile::queue_of;
use crate::record::{CauseKind as C, Entry, Feature};
use std::collections::BTreeMap;

/// How near a signal is to the root cause: it is that, it passes the harm on, or it only goes with it.
pub(super) const DECIDES: f64 = 1.0;
const SPREADS: f64 = 2.0 / 3.0;
const ATTENDS: f64 = 1.0 / 3.0;

/// It has brought the root cause about.
const PRECEDES: f64 = 1.5;

fn decides_if(condition: bool, otherwise: f64) -> f64 {
    if condition { DECIDES } else { otherwise }
}

/// The signals of a witness at their places, each with its nearness to the root cause.
pub(super) fn of<'a>(
    view: &View<'a>,
    symptom: Symptom,
    subject: &'a str,
    witness: &Witness<'a>,
) -> BTreeMap<(Signal, &'a str), f64> {
    let mut reader = Reader {
        view,
        symptom,
        witness,
        found: BTreeMap::new(),
    };
    let (workload, outcome) = witness
        .row
        .map_or((subject, None), |row| (&row.workload, Some(&*row.outcome)));
    if let Some(queue) = queue_of(subject) {
        reader.messages(queue);
    } else if let Some(call) = view.edge_of(workload) {
        reader.call(
            call,
            outcome.filter(|outcome| *outcome != crate::record::UNANSWERED),
            0,
        );
    }
    for (position, link) in witness.chain.iter().enumerate() {
        reader.link(link, position);
    }
    reader.found
}

/// A counter of the whole run.
pub(super) fn counter(entries: &BTreeMap<String, Entry>, name: &str, key: &str) -> u64 {
    entries.get(name).map_or(0, |entry| entry.count(key))
}

struct Reader<'r, 'a> {
    view: &'r View<'a>,
    symptom: Symptom,
    witness: &'r Witness<'a>,
    found: BTreeMap<(Signal, &'a str), f64>,
}

impl<'a> Reader<'_, 'a> {
    fn add(&mut self, signal: Signal, at: &'a str, nearness: f64) {
        self.add_if(true, signal, at, nearness);
    }

    fn add_if(&mut self, condition: bool, signal: Signal, at: &'a str, nearness: f64) {
        if condition {
            let known = self.found.entry((signal, at)).or_default();
            *known = known.max(nearness);
        }
    }

    fn is_overload(&self) -> bool {
        self.witness.mechanism.grows_with_load()
    }

    /// Whether the request waits for others that are held up from this position on.
    fn holds_others(&self, position: usize) -> bool {
        let mut above = self.witness.chain[..position]
            .iter()
            .filter_map(|link| link.mechanism());
        above.any(|mechanism| mechanism.role() == Role::Resource || mechanism == M::OutOfMemory)
    }

    /// Whether the root cause is a queue that comes by chance, at a service with time to spare.
    fn is_chance_queue(&self) -> bool {
        let service = self.witness.place();
        let has_spare_time =
            !self.view.is_saturated(service) && !self.view.has(service, Feature::VaryingWorkers);
        matches!(self.witness.mechanism, M::Workers | M::Cores)
            && has_spare_time
            && self.witness.behind().iter().all(|link| link.at == service)
    }

    /// A version or a configuration hurts.
    fn release(&mut self, at: &'a str) {
        let mut own = self
            .view
            .record
            .deployments
            .iter()
            .filter(|change| change.word("service") == at);
        self.add_if(
            own.all(|change| change.count("detected") < change.count("began")),
            NoAlarm,
            at,
            PRECEDES,
        );
        self.add(Released, at, DECIDES);
    }

    /// Why a service has no more instances at work.
    fn capacity(&mut self, service: &'a str, nearness: f64) {
        let (view, record) = (self.view, self.view.record);
        match view.share_at_max(service) {
            Some(share) => {
                self.add(ScaledOut, service, nearness * share * PRECEDES);
                self.add(Scaling, service, nearness * (1.0 - share));
                self.add_if(
                    view.has_scaled_down(service),
                    ScaledDown,
                    service,
                    PRECEDES * nearness * (1.0 - share),
                );
            }
            None => self.add(FewInstances, service, nearness * SPREADS),
        }
        let is_short = view.instances_up(service).is_some();
        self.add_if(is_short, Absent, service, nearness);
        self.add_if(is_short, Absent, ZONES, nearness);
        self.add_if(
            !is_short && self.witness.mechanism == M::HotInstance,
            Absent,
            service,
            decides_if(view.has_unknown_instances(service), SPREADS),
        );
        self.add_if(
            counter(&record.services, service, "ejections") > 0,
            Ejected,
            service,
            nearness,
        );
        self.add_if(
            counter(&record.discovery, service, "false_positives") > 0,
            Dropped,
            service,
            nearness,
        );
        self.add_if(
            view.scarce(service) == "cores" && view.is_saturated(service),
            Of(M::Cores),
            service,
            nearness,
        );
    }

    fn leadership(&mut self, service: &'a str, mechanism: M) {
        let groups = &self.view.record.groups;
        if !self.view.has(service, Feature::Replication) {
            return;
        }
        let is_after = matches!(mechanism, M::ReadOnly | M::StaleEndpoints | M::Replication);
        self.add(Of(M::Failover), service, decides_if(!is_after, SPREADS));
        self.add_if(
            counter(groups, service, "refused") > 0,
            Unbuffered,
            service,
            DECIDES,
        );
        let has_crashed = self
            .view
            .record
            .series
            .services
            .get(service)
            .is_some_and(|series| !series.instances_up.is_empty());
        let is_needless =
            !has_crashed && mechanism != M::PacketLoss && counter(groups, service, "elections") > 0;
        self.add_if(
            is_needless,
            Deposed,
            service,
            if is_after || self.witness.event_link().is_none() {
                PRECEDES
            } else {
                SPREADS
            },
        );
    }

    /// What the counters of a queue add to the chain of one of its messages.
    fn messages(&mut self, queue: &'a str) {
        let has = |kind| self.witness.chain.iter().any(|link| link.what == kind);
        let (is_stalled, has_failed) = (
            has(C::Paused) || has(C::Down) || has(C::Lost),
            has(C::Failing) || has(C::Failed),
        );
        let [duplicates, published] = ["duplicates", "published"]
            .map(|key| counter(&self.view.record.queues, queue, key) as f64);
        self.add_if(
            self.symptom == Symptom::DeadLetters,
            DeadLettered,
            queue,
            decides_if(has_failed, SPREADS),
        );
        self.add_if(
            is_stalled
                && !has_failed
                && !matches!(self.witness.mechanism, M::NoConsumer | M::InFlight),
            Unacknowledged,
            queue,
            SPREADS,
        );
        self.add_if(
            !has_failed && !has(C::Down) && published + duplicates >= MIN_LOAD_FACTOR * published,
            AckOverdue,
            queue,
            DECIDES,
        );
    }
}
