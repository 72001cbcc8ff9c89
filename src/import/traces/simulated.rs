//! The workloads in the traces of `stormglass trace`.
//!
//! Unlike real traces, these have the spans of the users and of the queue in front of a worker, and they may be only
//! the slowest of their run. What the users saw is kept here. The other spans become like those of a real system.

use super::Traces;
use super::failures::Attempts;
use super::handler::Retries;
use super::requests::EndpointId;
use super::workloads::Arrivals;
use recordings::spans::{Name, Names, Role, Run, Span, SpanKind, Spans};
use sorted::Order;
use std::collections::{BTreeMap, BTreeSet};
use system::notation::{Distribution, names};
use system::{Measured, Origin, Sourced, System};

/// Where a file does not say how many requests it lacks, it is taken to have all if their numbers have fewer gaps than
/// this share. The requests that had not ended with the run leave a few.
const MAX_GAPS: f64 = 0.05;

/// The traced requests of one workload, as its users saw them.
#[derive(Default)]
pub(super) struct Users {
    pub(super) name: String,
    /// `SERVICE.ENDPOINT`, as the traces have it.
    target: String,
    /// The first span of each trace.
    requests: Vec<Span>,
    numbers: BTreeSet<u64>,
    runs: BTreeSet<Run>,
    pub(super) attempts: Attempts,
    pub(super) retries: Retries,
    /// The time of each request in the network, on its way to the service.
    transits: Vec<u64>,
}

/// Removes the spans of simulated users, and returns their workloads.
pub(super) fn take_users(spans: &mut Spans) -> Vec<Users> {
    let requests = std::mem::take(&mut spans.simulated);
    let is_simulated = |span: &mut Span| requests.contains_key(&span.trace);
    let mut simulated = Vec::from_iter(spans.all.extract_if(.., is_simulated));
    simulated.order();
    simulated.dedup_by_key(|span| (span.trace, span.id));
    let mut workloads: BTreeMap<Name, Users> = BTreeMap::new();
    let mut traces = Vec::new();
    for trace in simulated.chunk_by(|a, b| a.trace == b.trace) {
        let Some(first) = trace.iter().find(|span| span.parent == 0) else {
            continue;
        };
        let request = requests[&first.trace];
        let users = workloads.entry(request.workload).or_default();
        users.name = names::service(spans.names.text(request.workload));
        users.target = spans.names.text(request.target).to_owned();
        users.requests.push(*first);
        users.numbers.insert(request.number);
        users.runs.extend(request.run);
        users.add_attempts(trace);
        traces.push((request.workload, first.failed, trace));
    }
    for (workload, has_failed, trace) in traces {
        let weight = workloads[&workload].weight(has_failed);
        spans.all.extend(as_recorded(trace, weight));
    }
    workloads.into_values().collect()
}

/// Only the spans of an instance name a process.
fn is_of_user(span: &Span) -> bool {
    !span.place.process.is_some()
}

/// The spans that the services of a real system would have recorded.
fn as_recorded(trace: &[Span], weight: u32) -> impl Iterator<Item = Span> {
    let of_user = trace.iter().filter(|span| is_of_user(span));
    let of_user = BTreeSet::from_iter(of_user.map(|span| span.id));
    // A real server's span begins when a worker takes the request, which is the end of its first wait for one.
    let waits = trace.iter().filter(|span| span.role == Role::Queued);
    let waits = BTreeMap::from_iter(waits.map(|wait| ((wait.parent, wait.start), wait.duration)));
    let kept = trace
        .iter()
        .filter(|span| !is_of_user(span) && span.role != Role::Queued);
    kept.map(move |span| {
        let wait = waits.get(&(span.id, span.start));
        let wait = wait.map_or(0, |wait| span.duration.min(*wait));
        let is_first = of_user.contains(&span.parent);
        Span {
            start: span.start + wait,
            duration: span.duration - wait,
            parent: if is_first { 0 } else { span.parent },
            weight,
            ..*span
        }
    })
}

impl Users {
    fn add_attempts(&mut self, trace: &[Span]) {
        let is_attempt = |span: &&Span| is_of_user(span) && span.kind == SpanKind::Client;
        let attempts = Vec::from_iter(trace.iter().filter(is_attempt));
        for attempt in &attempts {
            let is_callee = |span: &&Span| span.parent == attempt.id && span.kind.is_incoming();
            let callee = trace.iter().find(is_callee);
            let transit = callee.map(|callee| callee.start.saturating_sub(attempt.start));
            self.transits.extend(transit);
            let has_worked_on = callee.is_some_and(|callee| callee.end() > attempt.end());
            if !attempt.failed {
                self.attempts.answered.push(attempt.duration);
            } else if has_worked_on || callee.is_none_or(|callee| !callee.failed) {
                let unanswered = &mut self.attempts.unanswered;
                unanswered.push((attempt.duration, has_worked_on));
            }
        }
        // A hedge begins before the attempt in front of it has failed, and is no retry.
        let retried = attempts
            .windows(2)
            .take_while(|pair| pair[0].failed && pair[0].end() <= pair[1].start);
        let pauses = Vec::from_iter(retried.map(|pair| vec![pair[1].start - pair[0].end()]));
        let count = 1 + pauses.len() as u32;
        let is_lost = attempts.last().is_some_and(|last| last.failed);
        self.retries.add(&Retries {
            calls: 1,
            failed: u32::from(attempts.first().is_some_and(|first| first.failed)),
            lost: u32::from(is_lost),
            attempts: count,
            exhausted: if is_lost { count } else { 0 },
            pauses,
        });
    }

    /// The number of requests in their runs that failed, or that succeeded; that in the traces if no run is known.
    fn count(&self, has_failed: bool) -> u64 {
        let of_run = |run: &Run| {
            if has_failed {
                run.failed
            } else {
                run.succeeded
            }
        };
        let in_runs: u64 = self.runs.iter().map(of_run).sum();
        in_runs.max(self.traced(has_failed).count() as u64)
    }

    fn total(&self) -> u64 {
        self.count(true) + self.count(false)
    }

    fn traced(&self, has_failed: bool) -> impl Iterator<Item = &Span> {
        (self.requests.iter()).filter(move |request| request.failed == has_failed)
    }

    /// The [`Span::weight`] of a trace with this outcome.
    fn weight(&self, has_failed: bool) -> u32 {
        if self.runs.is_empty() {
            return 0;
        }
        let each = self.count(has_failed) as f64 / self.traced(has_failed).count() as f64;
        (1e3 * each).round() as u32
    }

    /// Whether requests are missing, and the traces do not say how many of them failed.
    fn has_unknown_gaps(&self) -> bool {
        let numbers = self.numbers.first().zip(self.numbers.last());
        let expected = numbers.map_or(0.0, |(first, last)| (last - first) as f64 + 1.0);
        self.runs.is_empty() && (self.numbers.len() as f64) < (1.0 - MAX_GAPS) * expected
    }

    /// The endpoint that they call, unless none of their requests reached it.
    pub(super) fn endpoint(&self, traces: &Traces) -> Option<EndpointId> {
        let (service, operation) = self.target.rsplit_once('.')?;
        let names: &Names = &traces.spans.names;
        let mut endpoints = traces.stats.endpoints(&traces.requests);
        let found = endpoints.find(|(_, endpoint)| {
            let texts = [endpoint.service, endpoint.operation].map(|name| names.text(name));
            !endpoint.unrecorded && texts == [service, operation]
        });
        found.map(|(id, _)| id)
    }

    /// If the traces lack successful requests, those were faster than all of its latencies.
    fn measured(&self) -> Measured {
        let mut succeeded = Vec::from_iter(self.traced(false));
        succeeded.order_by_key(|request| request.start);
        Measured {
            target: self.target.clone(),
            requests: self.total() as usize,
            failed: self.count(true) as usize,
            latency_ms: Vec::from_iter(succeeded.iter().map(|it| it.duration as f64 / 1e6)),
        }
    }

    /// When each request came, and whether it succeeded; nothing if some are missing.
    fn starts(&self) -> Vec<(f64, bool)> {
        if self.total() > self.requests.len() as u64 {
            return Vec::new();
        }
        let mut requests = Vec::from_iter(&self.requests);
        requests.order_by_key(|request| request.start);
        Vec::from_iter((requests.iter()).map(|it| (it.start as f64 / 1e9, !it.failed)))
    }
}

/// The runs from which traces were chosen, together.
pub(super) struct Runs {
    pub(super) seconds: f64,
    requests: u64,
    /// The number of requests that have a trace.
    traced: u64,
}

impl Runs {
    /// `None` unless the traces are simulated, and name their runs.
    pub(super) fn of(workloads: &[Users]) -> Option<Self> {
        let runs = workloads.iter().flat_map(|users| &users.runs);
        let runs = BTreeMap::from_iter(runs.map(|run| ((run.seed, run.replication), run)));
        (!runs.is_empty()).then(|| Self {
            seconds: runs.values().map(|run| run.measured_ns as f64 / 1e9).sum(),
            requests: runs.values().map(|run| run.requests).sum(),
            traced: workloads.iter().map(|it| it.requests.len() as u64).sum(),
        })
    }

    pub(super) fn share_traced(&self) -> f64 {
        self.traced as f64 / self.requests as f64
    }
}

impl Traces {
    /// Adds what simulated users have measured, and their latency. Returns their requests.
    pub(super) fn add_users(&self, system: &mut System) -> Vec<Arrivals> {
        let mut outside = Vec::new();
        for users in &self.users {
            if users.has_unknown_gaps() {
                system.why_unmeasured = Some(UNKNOWN_GAPS);
                system.doubt("traces", format!("{UNKNOWN_GAPS}. {TRACE_ALL}"));
            } else {
                let position = system.measured.len();
                system.measured_names.insert(position, users.name.clone());
                system.measured.push(users.measured());
                system.traced.starts.push(users.starts());
            }
            let Some(id) = users.endpoint(self) else {
                let text =
                    "none of its traced requests reached a service, so this workload is left out";
                system.doubt(&users.name, text);
                continue;
            };
            let (service, endpoint) = self.naming.of(&self.requests, id);
            let weight = users.total() as f64 / self.requests.scale.unwrap_or(1.0);
            outside.push(Arrivals::new(&service, &endpoint, weight).named(&users.name));
        }
        if let Some(Runs {
            requests, traced, ..
        }) = Runs::of(&self.users).filter(|runs| runs.traced < runs.requests)
        {
            let how = format!(
                "Only {traced} of {requests} have one, and they are the slowest or have failed. So the model may be too \
                 slow, fail too often, and lack workloads. {TRACE_ALL}."
            );
            system.ask("Can you import a trace of every request?", &how);
        }
        if self.spans.has_transactions {
            let text = "their participants are plain calls in the model, which has no locks, log writes or compensations: \
                        replace these calls with a `transaction` step";
            system.doubt("transactions", text);
        }
        let transits = self.users.iter().flat_map(|users| &users.transits);
        let mut transits = Vec::from_iter(transits.copied());
        if transits.iter().any(|time| *time > 0) {
            let origin = Origin::Measured(transits.len());
            system.user_latency = Some(Sourced::new(Distribution::fit(&mut transits), origin));
        }
        outside
    }
}

const UNKNOWN_GAPS: &str =
    "the traces lack some requests of their run, and do not say how many of those failed";
const TRACE_ALL: &str =
    "Run `trace --slowest 1000 --failed 1000`, and shorten `run.duration` if that is not enough";
