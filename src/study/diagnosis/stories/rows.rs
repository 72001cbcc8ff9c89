//! The rows of a story: what users notice, and then what shows the mechanism.

use crate::content::diagnosis::{Factor, Incident, StoryRow as Row, Symptom};
use crate::evidence::bursts::{has_slo, is_burst};
use crate::evidence::events::Event;
use crate::evidence::harm::share_of;
use crate::evidence::view::View;
use crate::figure::{Figure, Gauge};
use crate::units::duration;
use itertools::{Itertools, chain};
use measure::key::Kind;
use record::RunRecord;
use record::columns::{Column, Scope};
use record::profile::queue_of;
use sorted::Ordered;

const MAX_ROWS: usize = 4;
/// The rows for the workloads with the main symptom. If more have it, the last row counts them together.
const MAX_WORKLOADS: usize = 2;
/// Another symptom gets a row if it harms this part of the requests that the main one does.
const MIN_SHARE_OF_HARM: f64 = 0.25;
/// A figure shows a mechanism if it changes by this part of its larger value, and is more than the least.
const MIN_CHANGE: f64 = 0.1;
const MIN_FIGURE: f64 = 0.05;
const OF_REQUESTS: [Symptom; 3] = [Symptom::Failed, Symptom::Degraded, Symptom::Slow];

pub(super) fn is_of_requests(incident: &Incident) -> bool {
    OF_REQUESTS.contains(&incident.symptom) && queue_of(&incident.subject).is_none()
}

/// The periods of a story.
pub(super) struct Comparison<'a> {
    pub(super) before: Option<&'a View<'a>>,
    pub(super) during: &'a View<'a>,
    /// Whether its harm is counted, too.
    pub(super) counts: bool,
}

impl Comparison<'_> {
    /// For some incidents, of which the first leads, and the factors that their story tells.
    pub(super) fn rows(&self, incidents: &[&Incident], factors: &[&Factor]) -> Vec<Row> {
        let mut rows = match incidents[0] {
            lead if is_of_requests(lead) => self.of_requests(lead),
            lead if lead.symptom == Symptom::RolledBack => of_rollback(self.during.record, lead),
            _ => Vec::new(),
        };
        let queues = incidents
            .iter()
            .filter_map(|incident| queue_of(&incident.subject));
        let of_queues = queues.flat_map(|queue| {
            [Column::Oldest, Column::QueueLength]
                .map(|column| Gauge::new(Scope::Queue, queue, column))
        });
        // Each factor gets a row before any gets a second one.
        let of_factors = factors.iter().flat_map(|factor| {
            let telling = factor.gauges.iter().filter(|gauge| self.is_telling(gauge));
            telling.cloned().enumerate()
        });
        let of_factors = of_factors
            .ordered_by_key(|(rank, _)| *rank)
            .map(|(_, gauge)| gauge);
        let others = chain(of_queues, of_factors).filter_map(|gauge| self.row(&gauge));
        rows.extend(others.unique_by(|row| row.words.clone()));
        rows.truncate(MAX_ROWS);
        rows
    }

    fn of_requests(&self, lead: &Incident) -> Vec<Row> {
        let mut rows = self.harms(lead.symptom);
        if rows.is_empty() {
            rows.extend(self.harm(&lead.subject, lead.symptom).map(|(row, _)| row));
        }
        let added = |row: &Row| row.added.unwrap_or(0.0);
        let main: f64 = rows.iter().map(added).sum();
        if rows.len() > MAX_WORKLOADS {
            let others = rows.split_off(MAX_WORKLOADS - 1);
            let words = format!("the same in {} more workloads", others.len());
            rows.push(counted(words, others.iter().map(added).sum()));
        }
        let others = OF_REQUESTS
            .into_iter()
            .filter(|symptom| self.counts && *symptom != lead.symptom);
        let others = others.filter_map(|symptom| self.harms(symptom).into_iter().next());
        let other = others.max_by(|a, b| added(a).total_cmp(&added(b)));
        // The series counts requests above one limit, and an SLO may have another.
        let percentile = self
            .percentile(lead)
            .filter(|_| lead.symptom == Symptom::Slow);
        rows.extend(percentile.and_then(|gauge| self.row(&gauge)));
        rows.extend(other.filter(|row| added(row) >= MIN_SHARE_OF_HARM * main));
        for row in &mut rows {
            row.added = row.added.filter(|_| self.counts || row.during.is_none());
        }
        rows
    }

    /// A row for each workload in which more requests have a symptom than before; those with an SLO first, then the worst.
    fn harms(&self, symptom: Symptom) -> Vec<Row> {
        let record = self.during.record;
        let rows = record.workloads.keys().filter_map(|workload| {
            let (row, is_clear) = self.harm(workload, symptom)?;
            is_clear.then_some(((has_slo(record, workload), row.added), row))
        });
        let rows = rows.ordered_by(|(a, _), (b, _)| b.partial_cmp(a).expect("counts are numbers"));
        rows.map(|(_, row)| row).collect()
    }

    /// The row of one workload, and whether it has clearly more of the symptom than before.
    fn harm(&self, workload: &str, symptom: Symptom) -> Option<(Row, bool)> {
        let row = self.row(&share_of(workload, symptom)?)?;
        let usual = row.before.as_ref().map_or(0.0, Figure::value);
        let sums = self.during.harm(workload, symptom)?;
        let added = sums.harmed as f64 - usual * sums.ended as f64;
        let added =
            Some(added / f64::from(self.during.record.replications)).filter(|added| *added > 0.0);
        Some((
            Row { added, ..row },
            is_burst(sums.harmed, sums.ended, usual),
        ))
    }

    /// The percentile of the SLO that slow requests miss, unless their share is a column.
    fn percentile(&self, slow: &Incident) -> Option<Gauge> {
        let record = self.during.record;
        let profile = record.profile(&slow.subject)?;
        let counted_ms = record
            .series
            .slow
            .get(&slow.subject)
            .map(|series| series.limit_ms);
        let column = match profile.objective.as_deref() {
            Some(_) if counted_ms == Some(profile.limit_ms) => return None,
            Some(objective) => {
                Column::of_word(&format!("{}_ms", objective.trim_start_matches("latency.")))
            }
            None if counted_ms.is_some() => return None,
            None => None,
        };
        Some(Gauge::new(
            Scope::Workload,
            &slow.subject,
            column.unwrap_or(Column::P99),
        ))
    }

    fn is_telling(&self, gauge: &Gauge) -> bool {
        let value = |view: &View<'_>, column| {
            let figure = view.figure(&Gauge {
                column,
                ..gauge.clone()
            });
            figure.map_or(0.0, |own| own.value())
        };
        // What leaves tells something beside what arrives, and so does what arrives if there is no time before.
        let other = match (gauge.column, self.before) {
            (Column::Goodput, _) => value(self.during, Column::Rate),
            (Column::Rate, None) => value(self.during, Column::Goodput),
            (column, before) => before.map_or(0.0, |before| value(before, column)),
        };
        let during = value(self.during, gauge.column);
        // Less use of a resource is a consequence of trouble elsewhere, and no evidence that this one ran out.
        if matches!(gauge.column, Column::InUse | Column::Utilization) && during < other {
            return false;
        }
        let larger = other.max(during);
        larger >= MIN_FIGURE && (during - other).abs() >= MIN_CHANGE * larger
    }

    fn row(&self, gauge: &Gauge) -> Option<Row> {
        Some(Row {
            during: Some(self.during.figure(gauge)?),
            before: self.before.and_then(|before| before.figure(gauge)),
            words: words(self.during, gauge),
            added: None,
        })
    }
}

fn words(
    view: &View<'_>,
    Gauge {
        scope,
        name,
        column,
    }: &Gauge,
) -> String {
    use {Column as C, Scope as S};
    match (scope, column) {
        (_, C::FailedShare) => format!("requests of {name} that fail"),
        (_, C::DegradedShare | C::Degraded) => format!("degraded responses to {name}"),
        (_, C::SlowShare) => {
            let limit_ms = view
                .record
                .series
                .slow
                .get(name)
                .map_or(0.0, |slow| slow.limit_ms);
            format!("requests of {name} over {}", duration(limit_ms))
        }
        (_, C::P50) => format!("p50 of {name}"),
        (_, C::P90) => format!("p90 of {name}"),
        (_, C::P95) => format!("p95 of {name}"),
        (_, C::P99) => format!("p99 of {name}"),
        (_, C::P999) => format!("p99.9 of {name}"),
        (S::Queue, C::Rate) => format!("messages published to {name}"),
        (S::Queue, C::Goodput) => format!("messages of {name} handled"),
        (S::Queue, C::QueueLength) => format!("messages in {name}"),
        (_, C::Oldest) => format!("age of the oldest in {name}"),
        (_, C::Rate) => format!("calls that reach {name}"),
        (_, C::Goodput) => format!("calls that {name} completes"),
        (_, C::QueueLength) => format!("queue of {name}"),
        (S::Node, C::Utilization) => format!("busy cores of node {name}"),
        (_, C::Utilization) => format!("busy {} of {name}", view.scarce(name)),
        (S::Pool, C::InUse) => format!("connections of {name} in use"),
        (_, C::InUse) => format!("workers of {name} in use"),
        (_, C::Wasted) => format!("{name} busy for callers that had gone"),
        (_, C::BreakersOpen) => format!("open breakers of {name}"),
        (_, C::ConcurrencyLimit) => format!("concurrency limit of {name}"),
        (_, C::Instances) => format!("instances of {name}"),
        (_, C::InstancesUp) => format!("instances of {name} that are up"),
        (_, C::FailedStarts) => format!("failed starts of {name}"),
    }
}

/// A row that has nothing but the count of one run.
fn counted(words: String, count: f64) -> Row {
    Row {
        words,
        before: None,
        during: None,
        added: Some(count),
    }
}

/// The row of an incident that has no series.
pub(super) fn of_whole_run(record: &RunRecord, incident: &Incident) -> Vec<Row> {
    let (_, name) = Kind::of_subject(&incident.subject);
    let words = match incident.symptom {
        Symptom::DeadLetters => format!("dead letters of {name}"),
        Symptom::Lost => format!("lost messages of {name}"),
        Symptom::WrongOrders => "orders that end wrong".to_owned(),
        Symptom::Stuck => format!("stuck transactions of {name}"),
        Symptom::LostWrites => format!("acknowledged writes that {name} loses"),
        _ => return of_rollback(record, incident),
    };
    vec![counted(
        words,
        incident.affected as f64 / f64::from(record.replications),
    )]
}

fn of_rollback(record: &RunRecord, incident: &Incident) -> Vec<Row> {
    let path = incident
        .triggers
        .first()
        .map(|trigger| trigger.path.as_deref());
    let changes = (record.deployments.iter())
        .filter(|change| Event::of_change(record, change).map(|event| event.id) == path);
    let counts = changes.flat_map(|change| {
        [
            (
                "writes that the rollback undoes",
                change.count("undone_writes"),
            ),
            ("correct writes among them", change.count("lost_writes")),
        ]
    });
    let counts = counts.filter(|(_, count)| *count > 0);
    let runs = f64::from(record.replications);
    Vec::from_iter(counts.map(|(words, count)| counted(words.to_owned(), count as f64 / runs)))
}
