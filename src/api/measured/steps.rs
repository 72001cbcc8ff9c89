//! Steps of steady load as a model sees them: which workloads have which load, and which steps a search may see.

use super::{names, target_of};
use import::{LoadStep, LoadSteps, StepRequests};
use model::{Model, Set};
use sorted::Order;
use std::collections::{BTreeMap, BTreeSet};

/// Of more steps, so many are taken.
const MOST: usize = 9;
/// A step is an overload if so large a share fails, or if requests take so many times as long as at best.
const FAILING: f64 = 0.2;
const WAITING: f64 = 5.0;
/// The backlog of a step that was carried, as a share of its requests. A load 2 % above the capacity leaves as much.
const MAX_BACKLOG: f64 = 0.01;
/// Requests that usually end sooner have not run into a client's timeout.
const QUICK_MS: f64 = 1_000.0;
/// The most users, or requests at a time, that a step may have. Its runs may queue six times as many, and still fit
/// into a gigabyte.
const MAX_CONCURRENCY: f64 = 50_000.0;

/// The steps in some files.
#[derive(Default)]
pub struct Steps {
    /// By rising load.
    pub all: Vec<Step>,
    /// What was left out or guessed: about what, and the text.
    pub notes: Vec<(String, String)>,
    /// The share of the requests of load tests that no workload stands for.
    pub(crate) unmatched: f64,
}

pub struct Step {
    /// With only the requests that a workload stands for.
    pub(crate) measured: LoadStep,
    /// For each kind of them: its workloads, each with its share.
    pub(super) workloads: Vec<Vec<(usize, f64)>>,
    /// Whether requests piled up or failed, so that its times are mostly waiting.
    pub is_overload: bool,
    /// Whether it is kept from a search, to judge its result.
    pub(crate) is_held_back: bool,
    /// The part of its times that was spent outside of the system.
    pub(crate) outside_ms: f64,
}

impl Step {
    /// Whether the system kept up with it. Requests may wait long just below the capacity, but if none failed and
    /// the wait is a tiny part of the step, no backlog has grown.
    pub(crate) fn is_carried(&self) -> bool {
        let longest_ms = MAX_BACKLOG * 1e3 * self.measured.seconds;
        let has_kept_up =
            |kind| typical(kind).is_some_and(|ms| kind.failed == 0.0 && ms <= longest_ms);
        !self.is_overload || self.measured.requests.iter().all(has_kept_up)
    }
}

impl Steps {
    /// Those that a model is validated against. Traces are compared as a whole instead.
    pub(crate) fn untraced(model: &Model, mut found: LoadSteps) -> Self {
        found.steps.retain(|step| !step.is_traced);
        Self::of(model, found)
    }

    pub fn of(model: &Model, found: LoadSteps) -> Self {
        let notes = found.notes.into_iter().map(|note| (note.about, note.text));
        let mut steps = Self {
            notes: notes.collect(),
            ..Self::default()
        };
        steps.add(model, found.steps);
        let users = |step: &Step| match step.measured.pace {
            import::Pace::Closed { users, .. } => users,
            _ => 0,
        };
        // More users are more load, even if they get fewer answers.
        let is_closed = steps
            .all
            .iter()
            .all(|step| step.measured.is_traced || users(step) > 0);
        steps.all.order_by(|a, b| {
            let [a, b] = [a, b].map(|step| {
                (
                    if is_closed { users(step) } else { 0 },
                    step.measured.rate(),
                )
            });
            a.0.cmp(&b.0).then(a.1.total_cmp(&b.1))
        });
        let count = steps.all.len();
        if count > MOST {
            let kept = BTreeSet::from_iter((0..MOST).map(|at| at * (count - 1) / (MOST - 1)));
            let mut positions = 0..;
            steps.all.retain(|step| {
                positions.next().is_some_and(|at| kept.contains(&at)) || step.measured.is_traced
            });
            steps.note(
                "steps",
                format!(
                    "of {count}, {} are used, from the lowest load to the highest",
                    steps.all.len()
                ),
            );
        }
        steps.find_overloads();
        steps.hold_back();
        steps
    }

    fn note(&mut self, about: impl Into<String>, text: impl Into<String>) {
        self.notes.push((about.into(), text.into()));
    }

    /// Adds the steps, with the requests that belong to workloads.
    fn add(&mut self, model: &Model, mut found: Vec<LoadStep>) {
        found.retain(|step| step.rate().is_normal());
        for step in found.extract_if(.., |step| concurrency(step) > MAX_CONCURRENCY) {
            let text = format!(
                "a step with more than {MAX_CONCURRENCY} users or requests at a time is left out: check its numbers, or \
                 test a part of the system"
            );
            self.note(step.source, text);
        }
        let kinds = || found.iter().flat_map(|step| &step.requests);
        let targets = BTreeSet::from_iter(kinds().filter_map(|kind| kind.target.as_deref()));
        let targets = Vec::from_iter(targets);
        let own = Vec::from_iter(
            model
                .workloads
                .iter()
                .map(|it| target_of(model, it, &targets).map(|at| targets[at])),
        );
        let key = |kind: &StepRequests| (kind.target.clone(), kind.name.clone());
        let mut matched: BTreeMap<_, Vec<(usize, f64)>> = BTreeMap::new();
        for kind in kinds() {
            matched
                .entry(key(kind))
                .or_insert_with(|| match &kind.target {
                    Some(target) => mix(model, |at| own[at] == Some(target)),
                    None if kind.name.is_empty() => mix(model, |_| true),
                    None => Vec::from_iter(names::workload(model, &kind.name).map(|at| (at, 1.0))),
                });
        }
        let mut named = Vec::from_iter(
            matched
                .iter_mut()
                .filter(|((target, _), _)| target.is_none()),
        );
        if let [only] = &model.workloads[..]
            && !named.is_empty()
            && named.iter().all(|(_, workloads)| workloads.is_empty())
        {
            named
                .iter_mut()
                .for_each(|(_, workloads)| workloads.push((0, 1.0)));
            let about = listed(named.iter().map(|((_, name), _)| name));
            self.note(
                about,
                format!("treated as requests of `{}`, the only workload", only.name),
            );
        }
        if matched
            .iter()
            .any(|((_, name), workloads)| name.is_empty() && workloads.len() > 1)
        {
            let text = "a summary does not tell them apart: they get the mix of the model's workloads, and only their mean is compared";
            self.note("requests", text);
        }
        let (mut left_out, mut idle, mut all) = (BTreeSet::new(), BTreeSet::new(), 0.0);
        for mut measured in found {
            let mut joined: Vec<(Vec<(usize, f64)>, StepRequests)> = Vec::new();
            for kind in std::mem::take(&mut measured.requests) {
                let workloads = &matched[&key(&kind)];
                let sent = if measured.is_at_server {
                    0.0
                } else {
                    kind.count
                };
                all += sent;
                match joined.iter_mut().find(|(other, _)| other == workloads) {
                    _ if kind.count <= 0.0 => {}
                    _ if workloads.is_empty() => {
                        self.unmatched += sent;
                        left_out.insert(kind.target.unwrap_or(kind.name));
                    }
                    Some((_, other)) => join(other, kind),
                    None => joined.push((workloads.clone(), kind)),
                }
            }
            let workloads: Vec<_>;
            (workloads, measured.requests) = joined.into_iter().unzip();
            if !workloads.is_empty() {
                let has = |at: &usize| workloads.iter().flatten().any(|(other, _)| other == at);
                idle.extend(
                    (0..model.workloads.len())
                        .filter(|at| !has(at))
                        .map(|at| &model.workloads[at].name),
                );
                self.all.push(Step {
                    measured,
                    workloads,
                    is_overload: false,
                    is_held_back: false,
                    outside_ms: 0.0,
                });
            }
        }
        self.unmatched /= f64::max(all, 1.0);
        if !left_out.is_empty() {
            let workloads = listed(model.workloads.iter().map(|workload| &workload.name));
            let text = format!(
                "no workload stands for these requests, so their load is left out; name them after one of {workloads}"
            );
            self.note(listed(left_out.iter()), text);
        }
        if !idle.is_empty() {
            self.note(
                listed(idle.into_iter()),
                "has no load in steps without such requests",
            );
        }
    }

    fn find_overloads(&mut self) {
        let mut least: BTreeMap<usize, f64> = BTreeMap::new();
        for step in &self.all {
            for (kind, workloads) in step.measured.requests.iter().zip(&step.workloads) {
                let time = typical(kind).filter(|_| kind.count - kind.failed >= 10.0);
                let least = least.entry(workloads[0].0).or_insert(f64::INFINITY);
                *least = least.min(time.unwrap_or(f64::INFINITY));
            }
        }
        let shares = self.all.iter().map(|step| {
            let failed: f64 = step.measured.requests.iter().map(|kind| kind.failed).sum();
            failed / (step.measured.rate() * step.measured.seconds)
        });
        let spread = shares.clone().fold(0.0, f64::max) - shares.fold(1.0, f64::min);
        for step in &mut self.all {
            // Without a status, only failures that are slow or that depend on the load are taken to come from it.
            let may_be_of_load = |kind| {
                step.measured.is_at_server
                    || spread > FAILING / 2.0
                    || typical(kind).is_none_or(|time| time >= QUICK_MS)
                    || step.measured.timeout_ms.is_some()
            };
            let is_open = step.measured.pace == import::Pace::Open;
            let (mut all, mut failed, mut waiting) = (0.0, 0.0, 0.0);
            for (kind, workloads) in step.measured.requests.iter().zip(&step.workloads) {
                let is_slow =
                    typical(kind).is_some_and(|time| time > WAITING * least[&workloads[0].0]);
                all += kind.count;
                failed += match kind.client_errors {
                    Some(count) => kind.failed - count,
                    None if may_be_of_load(kind) => kind.failed,
                    None => 0.0,
                };
                waiting += if is_open && (is_slow || is_growing(&kind.latency_ms)) {
                    kind.count
                } else {
                    0.0
                };
            }
            step.is_overload = failed > FAILING * all || waiting > FAILING * all;
        }
    }

    /// A search sees the lowest load, the highest, every second one below that, and the first overload.
    fn hold_back(&mut self) {
        let has_traces = self.all.iter().any(|step| step.measured.is_traced);
        let tested = self.all.iter_mut().filter(|step| !step.measured.is_traced);
        let (overloads, healthy): (Vec<_>, Vec<_>) = tested.partition(|step| step.is_overload);
        let count = healthy.len();
        for (at, step) in healthy.into_iter().enumerate() {
            step.is_held_back = (count - at) % 2 == 0 && (at > 0 || has_traces && count == 2);
        }
        overloads
            .into_iter()
            .skip(1)
            .for_each(|step| step.is_held_back = true);
    }

    /// The changes with which the clients of a model give up when those of the test did.
    pub(crate) fn sets(&self, model: &Model) -> Vec<Set> {
        let timeouts = self.all.iter().filter_map(|step| step.measured.timeout_ms);
        let Some(ms) = timeouts.reduce(f64::max) else {
            return Vec::new();
        };
        let patient = model
            .workloads
            .iter()
            .filter(|workload| workload.policy.is_none());
        let uses = patient.map(|workload| {
            Set::new(
                format!("workloads.{}.policy", workload.name),
                "load-generator",
            )
        });
        let policy = Set::new(
            "policies.load-generator",
            format!("[{{timeout: {ms:.0}ms}}]"),
        );
        [policy].into_iter().chain(uses).collect()
    }

    /// Whether an overload is less than half above a healthy load, so that the capacity is known as well as that.
    pub(crate) fn has_bracketed_capacity(&self) -> bool {
        self.all.windows(2).any(|pair| {
            let [below, above] = [&pair[0], &pair[1]];
            !below.is_overload
                && above.is_overload
                && above.measured.rate() < 1.5 * below.measured.throughput()
        })
    }

    /// Whether any request succeeded. Otherwise they say nothing of the time that one takes.
    pub(crate) fn has_successes(&self) -> bool {
        self.all.iter().any(|step| step.measured.throughput() > 0.0)
    }

    /// Whether they show more than the one load of the traces.
    pub(crate) fn can_calibrate(&self) -> bool {
        self.all.len() > 1 || self.all.iter().any(|step| !step.measured.is_traced)
    }

    /// The notes, a line for each.
    pub(crate) fn lines(&self) -> Vec<String> {
        Vec::from_iter(
            self.notes
                .iter()
                .map(|(about, text)| format!("{about}: {text}")),
        )
    }

    /// How many times the load of the model that of the highest step without an overload is.
    pub(crate) fn highest(&self, model: &Model) -> Option<f64> {
        let own: f64 = model
            .workloads
            .iter()
            .filter_map(|one| one.source.rate())
            .sum();
        let highest = self.all.iter().rfind(|step| !step.is_overload)?;
        Some(highest.measured.rate() / own).filter(|factor| factor.is_normal())
    }
}

/// The users of a step, or else the requests that are in progress if all are as slow as its slowest kind.
fn concurrency(step: &LoadStep) -> f64 {
    // The shortest run lasts a millisecond.
    let slowest_ms = step.requests.iter().filter_map(typical).fold(1.0, f64::max);
    match step.pace {
        import::Pace::Closed { users, .. } => f64::from(users).max(step.rate() / 1e3),
        _ => step.rate() * slowest_ms / 1e3,
    }
}

/// Some workloads, with the shares that their rates have; equal ones if some have none.
fn mix(model: &Model, is_it: impl Fn(usize) -> bool) -> Vec<(usize, f64)> {
    let positions = Vec::from_iter((0..model.workloads.len()).filter(|at| is_it(*at)));
    let rates: Option<Vec<f64>> = positions
        .iter()
        .map(|at| model.workloads[*at].source.rate())
        .collect();
    let rates = rates.unwrap_or_else(|| vec![1.0; positions.len()]);
    let all: f64 = rates.iter().sum();
    positions
        .into_iter()
        .zip(rates.iter().map(|rate| rate / all))
        .collect()
}

/// Adds requests of another name. Their quantiles cannot be added.
fn join(all: &mut StepRequests, more: StepRequests) {
    let share = more.count / (all.count + more.count);
    all.mean_ms = all
        .mean_ms
        .zip(more.mean_ms)
        .map(|(own, other)| own + share * (other - own));
    (all.count, all.failed) = (all.count + more.count, all.failed + more.failed);
    all.client_errors =
        (all.client_errors.into_iter().chain(more.client_errors)).reduce(|sum, count| sum + count);
    all.quantiles_ms.clear();
    all.latency_ms.extend(more.latency_ms);
    all.starts_s.extend(more.starts_s);
}

fn median(times: &[f64]) -> Option<f64> {
    let mut times = times.to_vec();
    let middle = times.len().checked_sub(1)? / 2;
    Some(*times.select_nth_unstable_by(middle, f64::total_cmp).1)
}

/// The median time, or else the mean.
pub(super) fn typical(kind: &StepRequests) -> Option<f64> {
    let stated = kind.quantiles_ms.iter().find(|(share, _)| *share == 0.5);
    median(&kind.latency_ms)
        .or(stated.map(|(_, ms)| *ms))
        .or(kind.mean_ms)
}

/// Whether times rise from each third of a step to the next, as they do while a queue grows.
fn is_growing(times: &[f64]) -> bool {
    let thirds = Vec::from_iter(
        times
            .chunks_exact((times.len() / 3).max(15))
            .filter_map(median),
    );
    matches!(thirds[..], [first, second, last] if second > 1.5 * first && last > 1.2 * second && last > 2.5 * first)
}

/// The first of some names.
fn listed<'a>(names: impl Iterator<Item = &'a String>) -> String {
    const SHOWN: usize = 8;
    let names = Vec::from_iter(names.map(String::as_str));
    match names.len().checked_sub(SHOWN) {
        Some(others @ 1..) => format!("{} and {others} others", names[..SHOWN].join(", ")),
        _ => names.join(", "),
    }
}
