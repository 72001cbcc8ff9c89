//! The order in which an endpoint calls others: in parallel, in loops, again after a failure, or only for some
//! of its requests. Each request shows one path, and the handler is what they have in common.

use super::requests::{Call, Requests, Target};
use super::variant::{Group, Variant};
use recordings::spans::{CLOCK_ERROR_NS, is_whole_tick};
use sorted::{Order, SortedMap};
use system::Need;

/// How often calls were repeated after a failure.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Retries {
    pub(crate) calls: u32,
    /// The calls whose first attempt failed.
    pub(crate) failed: u32,
    /// The calls whose last attempt failed.
    pub(crate) lost: u32,
    /// The maximum number of attempts of one call, including the first.
    pub(crate) attempts: u32,
    /// The most attempts of a call that failed in the end.
    pub(crate) exhausted: u32,
    /// The pauses before the first, the second … retry.
    pub(crate) pauses: Vec<Vec<u64>>,
}

impl Retries {
    pub(crate) fn add(&mut self, other: &Self) {
        (self.calls, self.failed) = (self.calls + other.calls, self.failed + other.failed);
        self.lost += other.lost;
        self.attempts = self.attempts.max(other.attempts);
        self.exhausted = self.exhausted.max(other.exhausted);
        self.pauses
            .resize(self.pauses.len().max(other.pauses.len()), Vec::new());
        self.pauses
            .iter_mut()
            .zip(&other.pauses)
            .for_each(|(own, other)| own.extend(other));
    }
}

/// What is known about the handler of an endpoint.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Handler {
    /// The most frequent first.
    pub(crate) variants: Vec<Variant>,
    pub(crate) retries: SortedMap<Target, Retries>,
    /// How many calls failed in spite of their retries, and after how many of them the request succeeded.
    failures: SortedMap<Target, [u32; 2]>,
    /// The most calls to each target that one request had at the same time: a pool of threads may make them.
    widths: SortedMap<Target, u32>,
    /// The number of requests with rare orders, which belong to no variant.
    pub(crate) left_out: u32,
}

/// The maximum number of different orders of calls in the model.
const MAX_VARIANTS: usize = 12;
/// The maximum number of different orders of calls that are examined.
const MAX_SHAPES: usize = 2_000;
/// The longest sequence of calls that is recognised as the body of a loop.
const LONGEST_BODY: usize = 8;

impl Handler {
    /// For the requests at these positions, which are all to one endpoint.
    pub(crate) fn infer(requests: &Requests, places: &[u32]) -> Self {
        let mut handler = Self::default();
        let looped = looped(requests, places);
        let mut seen: Vec<Vec<Call>> = Vec::with_capacity(places.len());
        for place in places {
            let request = &requests.all[*place as usize];
            let calls = handler.without_retries(requests.calls(request), &looped);
            for call in calls.iter().filter(|call| call.failed) {
                let counts = handler.failures.entry(call.target).or_default();
                counts[0] += 1;
                counts[1] += u32::from(request.tolerated);
            }
            for (at, call) in calls.iter().enumerate() {
                // More of them at the same time are none that a thread each makes.
                let before = calls[..at].iter().rev().take(100);
                let before = before.filter(|known| known.target == call.target);
                let beside = before.filter(|known| overlap(known, call)).count() as u32;
                let width = handler.widths.entry(call.target).or_default();
                *width = (*width).max(beside + 1);
            }
            seen.push(calls);
        }
        handler.add_variants(requests, places, &seen);
        handler
    }

    /// Groups requests by the order of their calls.
    fn add_variants(&mut self, requests: &Requests, places: &[u32], seen: &[Vec<Call>]) {
        let request = |place: &u32| &requests.all[*place as usize];
        let any_whole = places.iter().any(|place| !request(place).is_cut_short());
        let overlaps = Overlaps::new(seen);
        let mut shapes: SortedMap<Vec<Group>, Variant> = SortedMap::new();
        let mut cut_short = Vec::new();
        for (place, calls) in places.iter().zip(seen) {
            let groups = overlaps.groups(calls);
            let targets: Vec<Group> = groups.iter().map(|calls| counted(calls)).collect();
            if any_whole && request(place).is_cut_short() {
                cut_short.push((*place, targets));
                continue;
            }
            let (shape, stages) = folded(&targets);
            if !shapes.contains_key(&shape) {
                if shapes.len() == MAX_SHAPES {
                    self.left_out += 1;
                    continue;
                }
                shapes.insert(shape.clone(), Variant::new(&shape));
            }
            shapes
                .entry(shape)
                .or_default()
                .add(*place, request(place), &groups, &stages);
        }
        let shapes = shapes.iter_mut().map(|(_, shape)| std::mem::take(shape));
        for mut shape in commonest_first(shapes.collect()) {
            if self
                .variants
                .iter_mut()
                .any(|variant| variant.take_in(&mut shape))
            {
                continue;
            }
            if self.variants.len() < MAX_VARIANTS {
                self.variants.push(shape);
            } else {
                self.left_out += shape.after.len() as u32;
            }
        }
        self.variants = commonest_first(std::mem::take(&mut self.variants));
        for (place, groups) in cut_short {
            let has = |variant: &Variant, group: &Group| {
                variant.stages.iter().any(|stage| stage.group == *group)
            };
            let like = self
                .variants
                .iter()
                .position(|variant| groups.iter().all(|group| has(variant, group)));
            self.variants[like.unwrap_or(0)].cut_short.push(place);
        }
    }

    /// A call is optional if most requests succeeded after it had failed.
    pub(crate) fn need(&self, target: Target) -> Need {
        match self.failures.get(&target).copied().unwrap_or_default() {
            [failed, tolerated] if tolerated * 2 <= failed => Need::Required,
            [_, tolerated] if tolerated >= Need::MIN_FAILURES => Need::Optional,
            _ => Need::MaybeOptional,
        }
    }

    /// How often each of the branches calls the target that together make so many calls.
    pub(crate) fn branches(&self, target: Target, calls: u32) -> Vec<u32> {
        let width = self
            .widths
            .get(&target)
            .copied()
            .unwrap_or(1)
            .clamp(1, calls);
        let one_more = calls % width;
        let branches = (0..width).map(|branch| calls / width + u32::from(branch < one_more));
        branches.collect()
    }

    /// The calls of a request without their retries: a call that follows a failed one to the same target is a retry.
    /// In a loop, it is a retry only if it repeats the failed call's arguments, and the loop's calls differ in theirs.
    fn without_retries(&mut self, seen: &[Call], looped: &[Target]) -> Vec<Call> {
        let mut calls: Vec<Call> = Vec::new();
        let mut attempts: Vec<u32> = Vec::new();
        // By target: its latest call, the arguments of its first, and whether others differ in theirs.
        let mut known: SortedMap<Target, (Option<usize>, Option<u16>, bool)> = SortedMap::new();
        for call in seen {
            let (_, subject, varies) = known.entry(call.target).or_default();
            *varies |= *subject.get_or_insert(call.subject) != call.subject;
        }
        for call in seen {
            let (latest, _, varies) = known.entry(call.target).or_default();
            let is_retry_of = |failed: &Call| {
                failed.failed
                    && failed.end <= call.start.saturating_add(CLOCK_ERROR_NS)
                    && (!looped.contains(&call.target) || *varies && failed.subject == call.subject)
            };
            let retries = self.retries.entry(call.target).or_default();
            if let Some(at) = latest.filter(|at| is_retry_of(&calls[*at])) {
                let retry = attempts[at] as usize;
                retries
                    .pauses
                    .resize(retries.pauses.len().max(retry), Vec::new());
                retries.pauses[retry - 1].push(call.start.saturating_sub(calls[at].end));
                (calls[at].end, calls[at].failed) = (call.end, call.failed);
                attempts[at] += 1;
            } else {
                retries.calls += 1;
                retries.failed += u32::from(call.failed);
                *latest = Some(calls.len());
                calls.push(*call);
                attempts.push(1);
            }
        }
        for (call, attempts) in calls.iter().zip(attempts) {
            let retries = self.retries.entry(call.target).or_default();
            retries.lost += u32::from(call.failed);
            retries.attempts = retries.attempts.max(attempts);
            retries.exhausted = retries
                .exhausted
                .max(if call.failed { attempts } else { 0 });
        }
        calls
    }
}

/// Targets that many requests call again after a successful answer.
fn looped(requests: &Requests, places: &[u32]) -> Vec<Target> {
    let mut again: SortedMap<Target, usize> = SortedMap::new();
    for place in places {
        let calls = requests.calls(&requests.all[*place as usize]);
        let mut last = None;
        for pair in calls.windows(2) {
            let target = pair[1].target;
            if pair[0].target == target && !pair[0].failed && last != Some(target) {
                *again.entry(target).or_default() += 1;
                last = Some(target);
            }
        }
    }
    let often = again.iter().filter(|(_, seen)| **seen * 10 >= places.len());
    often.map(|(target, _)| *target).collect()
}

fn commonest_first(mut variants: Vec<Variant>) -> Vec<Variant> {
    variants.order_by_key(|variant| std::cmp::Reverse(variant.weight));
    variants
}

/// Which calls of an endpoint overlap, in any request: in a single request they can look as if they were made
/// one after the other.
pub struct Overlaps(SortedMap<(Target, Target), [u32; 2]>);

impl Overlaps {
    pub fn new(requests: &[Vec<Call>]) -> Self {
        // How often both were there, and how often they overlapped.
        let mut pairs: SortedMap<_, [u32; 2]> = SortedMap::new();
        for calls in requests {
            for (at, first) in calls.iter().enumerate() {
                // Longer sequences are loops, whatever they call.
                for second in calls[at + 1..].iter().take(32) {
                    let pair = pair(first.target, second.target);
                    let counts = pairs.entry(pair).or_default();
                    counts[0] += 1;
                    counts[1] += u32::from(overlap(first, second));
                }
            }
        }
        Self(pairs)
    }

    fn at_once(&self, first: Target, second: Target) -> bool {
        // The handler does not wait for a message to arrive.
        if matches!(first, Target::Queue(_)) || matches!(second, Target::Queue(_)) {
            return false;
        }
        let counts = self.0.get(&pair(first, second));
        // A few overlaps in thousands are due to clocks.
        counts.is_some_and(|[both, overlapped]| *overlapped > 0 && overlapped * 50 >= *both)
    }

    /// The calls of one request in order, with parallel ones grouped.
    pub fn groups<'a>(&self, calls: &'a [Call]) -> Vec<&'a [Call]> {
        let (mut groups, mut first) = (Vec::new(), 0);
        let mut targets: Vec<Target> = Vec::new();
        for (at, call) in calls.iter().enumerate() {
            if !targets
                .iter()
                .all(|other| self.at_once(*other, call.target))
            {
                groups.push(&calls[first..at]);
                first = at;
                targets.clear();
            }
            if !targets.contains(&call.target) {
                targets.push(call.target);
            }
        }
        groups.extend((first < calls.len()).then(|| &calls[first..]));
        groups
    }
}

fn pair(a: Target, b: Target) -> (Target, Target) {
    (a.min(b), a.max(b))
}

/// Whether two calls overlapped for more than a tenth of the shorter one, and more than a coarse clock explains.
fn overlap(first: &Call, second: &Call) -> bool {
    let both = first.end.min(second.end).saturating_sub(second.begin());
    let shorter = (first.end - first.begin()).min(second.end - second.begin());
    let is_coarse = is_whole_tick(second.begin());
    both > shorter / 10
        && !(is_coarse && first.end <= second.begin().saturating_add(CLOCK_ERROR_NS))
}

fn counted(calls: &[Call]) -> Group {
    let mut targets: Vec<Target> = calls.iter().map(|call| call.target).collect();
    targets.order();
    let alike = targets.chunk_by(|a, b| a == b);
    alike.map(|same| (same[0], same.len() as u32)).collect()
}

/// A sequence with its loops folded, and the position there of each of its steps. A loop begins as late as
/// possible: `babab` is `b` and twice `ab`, as `b` is the sequence without any repetition.
pub fn folded(steps: &[Group]) -> (Vec<Group>, Vec<usize>) {
    let (mut shape, mut positions) = (Vec::new(), Vec::with_capacity(steps.len()));
    let mut rest = steps;
    while let Some(first) = rest.first() {
        let (mut body, mut times) = (1..=LONGEST_BODY.min(rest.len() / 2))
            .map(|body| (body, rounds(rest, body)))
            .filter(|(_, times)| *times > 1)
            .max_by_key(|(body, times)| (body * times, std::cmp::Reverse(*body)))
            .unwrap_or((1, 1));
        if body > 1 && rest.get(body * times) == Some(first) {
            (body, times) = (1, 1);
        }
        positions.extend((0..body * times).map(|at| shape.len() + at % body));
        shape.extend_from_slice(&rest[..body]);
        rest = &rest[body * times..];
    }
    (shape, positions)
}

/// How often a sequence repeats its first `body` steps at its start.
fn rounds(steps: &[Group], body: usize) -> usize {
    let first = &steps[..body];
    steps
        .chunks_exact(body)
        .take_while(|round| *round == first)
        .count()
}
