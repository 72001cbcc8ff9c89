//! The order in which an endpoint calls others: in parallel, in loops, again after a failure, or only for some
//! of its requests. Each request shows one path, and the handler is what they have in common.

use super::requests::{Call, Requests, Target};
use crate::sorted_map::SortedMap;

/// Calls, with how often each is made in one request: in parallel if they are in a group, otherwise one after
/// the other.
type Group = Vec<(Target, u32)>;

/// A step of a handler.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Stage {
    /// The calls that are made there in parallel.
    pub(crate) group: Group,
    /// For each number of repetitions, the number of requests that had it.
    pub(crate) times: SortedMap<u32, u32>,
}

/// Requests of an endpoint that make the same calls in the same order, all of them or some.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Variant {
    pub(crate) stages: Vec<Stage>,
    /// By their positions in [`Requests::all`].
    pub(crate) requests: Vec<u32>,
}

/// How often calls were repeated after a failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Retries {
    pub(crate) calls: u32,
    pub(crate) retried: u32,
    /// The maximum number of attempts of one call, including the first.
    pub(crate) attempts: u32,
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
                let counts = handler.failures.entry(call.target);
                counts[0] += 1;
                counts[1] += u32::from(request.tolerated);
            }
            for (at, call) in calls.iter().enumerate() {
                // More of them at the same time are none that a thread each makes.
                let before = calls[..at].iter().rev().take(100);
                let before = before.filter(|known| known.target == call.target);
                let beside = before.filter(|known| overlap(known, call)).count() as u32;
                let width = handler.widths.entry(call.target);
                *width = (*width).max(beside + 1);
            }
            seen.push(calls);
        }
        let overlaps = Overlaps::new(&seen);
        let mut shapes: SortedMap<Vec<Group>, Variant> = SortedMap::default();
        for (place, calls) in places.iter().zip(&seen) {
            let steps = folded(&overlaps.groups(calls));
            let (shape, times): (Vec<Group>, Vec<u32>) = steps.into_iter().unzip();
            if !shapes.has(&shape) {
                if shapes.len() == MAX_SHAPES {
                    handler.left_out += 1;
                    continue;
                }
                shapes.insert(shape.clone(), Variant::new(&shape));
            }
            shapes.entry(shape).add(*place, &times);
        }
        let shapes = shapes.values_mut().map(|(_, shape)| std::mem::take(shape));
        for mut shape in commonest_first(shapes.collect()) {
            let mut variants = handler.variants.iter_mut();
            if variants.any(|variant| variant.take_in(&mut shape)) {
                continue;
            }
            match handler.variants.len() < MAX_VARIANTS {
                true => handler.variants.push(shape),
                false => handler.left_out += shape.requests.len() as u32,
            }
        }
        for variant in &mut handler.variants {
            variant.requests.sort_unstable();
        }
        handler.variants = commonest_first(handler.variants);
        handler
    }

    /// Whether most requests succeeded after this call had failed.
    pub(crate) fn is_optional(&self, target: Target) -> bool {
        let counts = self.failures.get(&target);
        counts.is_some_and(|[failed, tolerated]| tolerated * 2 > *failed)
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
        for call in seen {
            let mut before = calls.iter().rposition(|known| known.target == call.target);
            before = before.filter(|at| calls[*at].failed && calls[*at].end <= call.start);
            if looped.contains(&call.target) {
                let other =
                    |known: &Call| known.target == call.target && known.subject != call.subject;
                before = before.filter(|at| calls[*at].subject == call.subject);
                before = before.filter(|_| seen.iter().any(other));
            }
            match before {
                Some(at) => {
                    calls[at].end = call.end;
                    calls[at].failed = call.failed;
                    attempts[at] += 1;
                }
                None => {
                    calls.push(*call);
                    attempts.push(1);
                }
            }
        }
        for (call, attempts) in calls.iter().zip(attempts) {
            let retries = self.retries.entry(call.target);
            retries.calls += 1;
            retries.retried += u32::from(attempts > 1);
            retries.attempts = retries.attempts.max(attempts);
        }
        calls
    }
}

/// Targets that many requests call again after a successful answer.
fn looped(requests: &Requests, places: &[u32]) -> Vec<Target> {
    let mut again: SortedMap<Target, usize> = SortedMap::default();
    for place in places {
        let calls = requests.calls(&requests.all[*place as usize]);
        let mut last = None;
        for pair in calls.windows(2) {
            let target = pair[1].target;
            if pair[0].target == target && !pair[0].failed && last != Some(target) {
                *again.entry(target) += 1;
                last = Some(target);
            }
        }
    }
    let often = again.iter().filter(|(_, seen)| seen * 10 >= places.len());
    often.map(|(target, _)| *target).collect()
}

fn commonest_first(mut variants: Vec<Variant>) -> Vec<Variant> {
    variants.sort_by_key(|variant| std::cmp::Reverse(variant.requests.len()));
    variants
}

impl Variant {
    fn new(shape: &[Group]) -> Self {
        let places = shape.iter().map(|group| Stage {
            group: group.clone(),
            times: SortedMap::default(),
        });
        Self {
            stages: places.collect(),
            requests: Vec::new(),
        }
    }

    fn add(&mut self, request: u32, times: &[u32]) {
        self.requests.push(request);
        for (place, times) in self.stages.iter_mut().zip(times) {
            *place.times.entry(*times) += 1;
        }
    }

    /// Merges two variants if one of them makes a good part of the other's calls and no others.
    fn take_in(&mut self, other: &mut Self) -> bool {
        let longer = self.stages.len() >= other.stages.len();
        let (long, short) = if longer {
            (&*self, &*other)
        } else {
            (&*other, &*self)
        };
        let few = short.stages.is_empty() || short.stages.len() * 2 < long.stages.len();
        if few || !short.is_part_of(long) {
            return false;
        }
        if !longer {
            std::mem::swap(self, other);
        }
        let mut rest = other.stages.iter().peekable();
        for place in &mut self.stages {
            match rest.next_if(|next| next.group == place.group) {
                Some(same) => {
                    for (times, seen) in same.times.iter() {
                        *place.times.entry(*times) += seen;
                    }
                }
                None => *place.times.entry(0) += other.requests.len() as u32,
            }
        }
        self.requests.append(&mut other.requests);
        true
    }

    /// Whether all steps of this variant are in the other one, in the same order.
    fn is_part_of(&self, other: &Self) -> bool {
        let mut others = other.stages.iter();
        let mut places = self.stages.iter();
        places.all(|place| others.any(|other| other.group == place.group))
    }
}

/// Which calls of an endpoint overlap, in any request: in a single request they can look as if they were made
/// one after the other.
struct Overlaps(SortedMap<(Target, Target), [u32; 2]>);

impl Overlaps {
    fn new(requests: &[Vec<Call>]) -> Self {
        // How often both were there, and how often they overlapped.
        let mut pairs: SortedMap<_, [u32; 2]> = SortedMap::default();
        for calls in requests {
            for (at, first) in calls.iter().enumerate() {
                // Longer sequences are loops, whatever they call.
                for second in calls[at + 1..].iter().take(32) {
                    let pair = pair(first.target, second.target);
                    let counts = pairs.entry(pair);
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
    fn groups(&self, calls: &[Call]) -> Vec<Group> {
        let mut groups: Vec<Vec<Target>> = Vec::new();
        for call in calls {
            match groups.last_mut() {
                Some(group) if group.iter().all(|other| self.at_once(*other, call.target)) => {
                    group.push(call.target);
                }
                _ => groups.push(vec![call.target]),
            }
        }
        groups.into_iter().map(counted).collect()
    }
}

fn pair(a: Target, b: Target) -> (Target, Target) {
    (a.min(b), a.max(b))
}

/// Whether two calls overlapped for more than a tenth of the shorter one.
fn overlap(first: &Call, second: &Call) -> bool {
    let both = first.end.min(second.end).saturating_sub(second.start);
    let shorter = (first.end - first.start).min(second.end - second.start);
    both > 0 && both * 10 > shorter
}

fn counted(mut targets: Vec<Target>) -> Group {
    targets.sort_unstable();
    let alike = targets.chunk_by(|a, b| a == b);
    alike.map(|same| (same[0], same.len() as u32)).collect()
}

/// A sequence with its loops folded: each step, and how often it is repeated. A loop begins as late as
/// possible: `babab` is `b` and twice `ab`, as `b` is the sequence without any repetition.
fn folded(steps: &[Group]) -> Vec<(Group, u32)> {
    let mut all = Vec::new();
    let mut rest = steps;
    while let Some(first) = rest.first() {
        let (body, times) = (1..=LONGEST_BODY.min(rest.len() / 2))
            .map(|body| (body, rounds(rest, body)))
            .filter(|(_, times)| *times > 1)
            .max_by_key(|(body, times)| (body * times, std::cmp::Reverse(*body)))
            .unwrap_or((1, 1));
        if body > 1 && rest.get(body * times) == Some(first) {
            all.push((first.clone(), 1));
            rest = &rest[1..];
            continue;
        }
        all.extend(rest[..body].iter().map(|step| (step.clone(), times as u32)));
        rest = &rest[body * times..];
    }
    all
}

/// How often a sequence repeats its first `body` steps at its start.
fn rounds(steps: &[Group], body: usize) -> usize {
    let first = &steps[..body];
    steps
        .chunks_exact(body)
        .take_while(|round| *round == first)
        .count()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn steps(text: &str) -> Vec<Group> {
        let call = |letter: u8| vec![(Target::Endpoint(u32::from(letter)), 1)];
        text.bytes().map(call).collect()
    }

    fn shown(folded: &[(Group, u32)]) -> String {
        let part = |(group, times): &(Group, u32)| match group[0].0 {
            Target::Endpoint(letter) => format!("{}{times}", char::from(letter as u8)),
            Target::Queue(_) => "?".into(),
        };
        folded.iter().map(part).collect()
    }

    #[test]
    fn loops_are_folded() {
        assert_eq!(shown(&folded(&steps("abbbbbc"))), "a1b5c1");
        assert_eq!(shown(&folded(&steps("xababab"))), "x1a3b3");
        assert_eq!(shown(&folded(&steps("babab"))), "b1a2b2");
        assert_eq!(shown(&folded(&steps("abc"))), "a1b1c1");
        assert_eq!(shown(&folded(&[])), "");
    }

    fn call(target: u32, start: u64, end: u64, failed: bool) -> Call {
        Call {
            target: Target::Endpoint(target),
            start,
            end,
            failed,
            subject: 0,
            transit: None,
        }
    }

    #[test]
    fn calls_that_overlap_in_one_request_are_made_at_once_in_all() {
        let merged = vec![
            call(1, 0, 10, false),
            call(2, 1, 9, false),
            call(3, 12, 20, false),
        ];
        let split = vec![
            call(2, 0, 3, false),
            call(1, 4, 8, false),
            call(3, 12, 20, false),
        ];
        let overlaps = Overlaps::new(&[merged.clone(), split.clone()]);
        assert_eq!(overlaps.groups(&merged), overlaps.groups(&split));
        assert_eq!(overlaps.groups(&split).len(), 2);
    }

    #[test]
    fn a_subset_of_the_calls_is_the_same_variant() {
        let variant = |text: &str, requests: &[u32]| {
            let mut variant = Variant::new(&steps(text));
            for request in requests {
                variant.add(*request, &vec![1; text.len()]);
            }
            variant
        };
        let mut all = variant("abcd", &[0, 1]);
        assert!(all.take_in(&mut variant("acd", &[2])));
        assert_eq!(*all.stages[1].times, [(0, 1), (1, 2)]);
        assert_eq!(all.requests, [0, 1, 2]);
        assert!(!all.take_in(&mut variant("acb", &[3])));
        assert!(!all.take_in(&mut variant("", &[4])));
    }
}
