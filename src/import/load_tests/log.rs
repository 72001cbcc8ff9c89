//! A test of which each request is known.

use super::stretches::{self, Tick};
use super::{Found, NO_REQUEST};
use sorted::Order;
use std::collections::BTreeMap;
use system::notation::median;
use system::notation::requests::{self, RequestNames};
use system::notation::status::is_failure;
use system::{LoadStep, Pace, ParseError, StepRequests};

/// More names are those of single requests.
const MAX_KINDS: usize = 1_000;
/// The same before raw paths are settled, which joins many.
const MAX_READ_KINDS: usize = 20_000;
/// After so many seconds without a request, another test begins.
const PAUSE: f64 = 60.0;
pub(super) const CUT_OFF: &str = "its last line is cut off, and is left out";

#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    /// In seconds.
    pub(super) start: f64,
    pub(super) ms: f32,
    pub(super) kind: u16,
    pub(super) outcome: Outcome,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    Success,
    /// A response that the test did not want and that load does not cause, such as 404 or one with the wrong content.
    ClientError,
    /// No response, or one that an overloaded server gives.
    ServerError,
    /// A failure of which the file has no status.
    Failure,
}

impl Outcome {
    /// That of a request with this status of HTTP, or with whatever the tool writes in its place.
    pub(super) fn of(is_ok: bool, status: Option<&str>) -> Self {
        match status.map(str::parse::<u16>) {
            _ if is_ok => Self::Success,
            None => Self::Failure,
            Some(Ok(code @ 100..500)) if !is_failure(Some(code.into()), None, false) => {
                Self::ClientError
            }
            Some(_) => Self::ServerError,
        }
    }
}

#[derive(Default)]
pub(super) struct Log {
    pub(super) requests: Vec<Request>,
    /// The number of each name.
    pub(super) kinds: BTreeMap<String, u16>,
    pub(super) names: RequestNames,
    /// By second: the users that were active.
    pub(super) users: BTreeMap<i64, f64>,
    /// By second: for how long users were in an iteration, if the tool says so.
    pub(super) busy: BTreeMap<i64, f64>,
    /// When each part of the test sent its first request.
    pub(super) parts: BTreeMap<String, f64>,
    /// Whether times are whole seconds.
    pub(super) is_coarse: bool,
    pub(super) notes: Vec<String>,
}

impl Log {
    /// Adds a request, and returns its kind.
    pub(super) fn add(
        &mut self,
        [method, name]: [&str; 2],
        start: f64,
        ms: f64,
        outcome: Outcome,
    ) -> u16 {
        let name = self.names.read(method, name);
        let kind = self.kind(name, MAX_READ_KINDS);
        // A day.
        let ms = ms.min(864e5) as f32;
        self.requests.push(Request {
            start,
            ms,
            kind,
            outcome,
        });
        kind
    }

    fn kind(&mut self, mut name: String, max_kinds: usize) -> u16 {
        if self.kinds.len() >= max_kinds && !self.kinds.contains_key(&name) {
            name = "further names".into();
        }
        let next = self.kinds.len() as u16;
        *self.kinds.entry(name).or_insert(next)
    }

    /// Gives the kinds their final names, and joins those that get the same.
    fn settle_names(&mut self) {
        let kinds = std::mem::take(&mut self.kinds);
        let mut counted = vec![("", 0.0); kinds.len()];
        for (name, kind) in &kinds {
            counted[usize::from(*kind)].0 = name;
        }
        for request in &self.requests {
            counted[usize::from(request.kind)].1 += 1.0;
        }
        let settled = requests::settled(&counted);
        self.notes.extend(settled.notes);
        let names = settled.names.into_iter();
        let new: Vec<_> = names.map(|name| self.kind(name, MAX_KINDS)).collect();
        for request in &mut self.requests {
            request.kind = new[usize::from(request.kind)];
        }
    }

    /// Its steps.
    pub(super) fn steps(mut self) -> Result<Found, ParseError> {
        self.settle_names();
        self.requests.order_by(|a, b| a.start.total_cmp(&b.start));
        let Some((first, last)) = self.requests.first().zip(self.requests.last()) else {
            return Err(ParseError::of_file(NO_REQUEST));
        };
        let tests = self.requests.chunk_by(|a, b| b.start - a.start < PAUSE);
        let steps = Vec::from_iter(tests.flat_map(|test| self.steps_of(test)));
        let used = steps.iter().map(|step| step.rate() * step.seconds).sum();
        self.notes
            .extend(stretches::left_out(used, self.requests.len() as f64));
        Ok(Found {
            steps,
            notes: self.notes,
            during: Some((first.start, last.start)),
        })
    }

    /// The steps of requests without a pause.
    fn steps_of(&self, requests: &[Request]) -> Vec<LoadStep> {
        let first = requests[0].start;
        let origin = if self.is_coarse { first.floor() } else { first };
        let tick = |time: f64| (time - origin) as usize;
        // The last second is not whole.
        let mut ticks = vec![
            Tick {
                seconds: 1.0,
                ..Tick::default()
            };
            tick(requests[requests.len() - 1].start)
        ];
        for request in requests {
            if let Some(tick) = ticks.get_mut(tick(request.start)) {
                tick.requests += 1.0;
            }
        }
        for start in self.parts.values().filter(|start| **start >= origin) {
            if let Some(tick) = ticks.get_mut(tick(start + 0.5)) {
                tick.is_first = true;
            }
        }
        let seconds = origin as i64..origin as i64 + ticks.len() as i64;
        if self.is_closed(seconds.clone()) {
            for (tick, second) in ticks.iter_mut().zip(seconds) {
                tick.users = self
                    .users
                    .range(..=second)
                    .next_back()
                    .map_or(0.0, |(_, users)| *users);
            }
        }
        let is_even = stretches::dispersion(&ticks) < 0.3;
        let step = |range: std::ops::Range<usize>| {
            let [from, to] = [range.start, range.end]
                .map(|at| requests.partition_point(|one| tick(one.start) < at));
            let (seconds, begin) = (range.len() as f64, origin + range.start as f64);
            let users = ticks[range].iter().map(|tick| tick.users).sum::<f64>() / seconds;
            let own = &requests[from..to];
            let waited = own.iter().map(|one| f64::from(one.ms)).sum();
            let pace = Pace::of_users(users, seconds, own.len() as f64, waited);
            // Users who mostly pause hardly hold the load back, and their pauses may be of any kind.
            let is_open = waited < 1e3 * users * seconds / 4.0 || pace == Pace::Open;
            let start = |at: usize| match pace {
                _ if is_open && !self.is_coarse => Some(own[at].start - begin),
                Pace::Open if is_even => Some(seconds * at as f64 / own.len() as f64),
                _ => None,
            };
            LoadStep {
                pace,
                ..self.step(own, seconds, &start)
            }
        };
        let steps = stretches::steady(&ticks).into_iter().map(step);
        steps.filter(|step| !step.requests.is_empty()).collect()
    }

    /// Whether the users limit the load. Otherwise their number only follows the requests that are under way: it
    /// goes up and down all the time, or some of them are idle.
    fn is_closed(&self, seconds: std::ops::Range<i64>) -> bool {
        let users = Vec::from_iter(self.users.range(seconds));
        let changes = users.windows(2).filter(|pair| pair[0].1 != pair[1].1);
        let rises = Vec::from_iter(changes.map(|pair| pair[0].1 < pair[1].1));
        let turns = rises.windows(2).filter(|pair| pair[0] != pair[1]).count();
        let is_busy = |(second, users): &&(&i64, &f64)| {
            let busy = self.busy.get(second);
            self.busy.is_empty() || busy.is_some_and(|busy| (busy / *users - 1.0).abs() < 0.15)
        };
        !users.is_empty()
            && turns <= 2 + users.len() / 10
            && 3 * users.iter().filter(is_busy).count() >= 2 * users.len()
    }

    /// These requests as a step. `start` is that of the request at a position, if it is known.
    pub(super) fn step(
        &self,
        requests: &[Request],
        seconds: f64,
        start: &dyn Fn(usize) -> Option<f64>,
    ) -> LoadStep {
        let mut kinds = vec![StepRequests::default(); self.kinds.len()];
        for (name, kind) in &self.kinds {
            kinds[usize::from(*kind)].name.clone_from(name);
        }
        for (at, request) in requests.iter().enumerate() {
            let kind = &mut kinds[usize::from(request.kind)];
            kind.count += 1.0;
            kind.starts_s.extend(start(at));
            if request.outcome == Outcome::Success {
                kind.latency_ms.push(request.ms.into());
                continue;
            }
            kind.failed += 1.0;
            if request.outcome != Outcome::Failure {
                *kind.client_errors.get_or_insert(0.0) +=
                    f64::from(request.outcome == Outcome::ClientError);
            }
        }
        kinds.retain(|kind| kind.count > 0.0);
        LoadStep {
            seconds,
            timeout_ms: timeout(requests),
            requests: kinds,
            ..LoadStep::default()
        }
    }
}

/// The time after which clients gave up: several failed after it, and none waited much longer.
fn timeout(requests: &[Request]) -> Option<f64> {
    let longest = requests.iter().map(|one| one.ms).fold(0.0, f32::max);
    let late = requests
        .iter()
        .filter(|one| one.outcome != Outcome::Success && one.ms > 0.95 * longest);
    let late = Vec::from_iter(late.map(|one| f64::from(one.ms)));
    (late.len() >= 5 && longest >= 100.0).then(|| median(late))?
}
