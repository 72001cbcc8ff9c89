//! One order of calls in a handler, with the times between them in all requests that had it.

use super::requests::{Call, Request, Target};
use recordings::spans::CLOCK_ERROR_NS;
use sorted::SortedMap;

/// Calls, with how often each is made in one request: in parallel if they are in a group, otherwise one after
/// the other.
pub type Group = Vec<(Target, u32)>;

/// A time within a request, which is named by its position in [`Requests::all`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Interval {
    pub(crate) request: u32,
    pub(crate) start: u64,
    pub(crate) end: u64,
}

/// A step of a handler.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Stage {
    /// The calls that are made there in parallel.
    pub(crate) group: Group,
    /// For each number of repetitions, the weight of the requests that had it.
    pub times: SortedMap<u32, u32>,
    /// The handler's own time before the first repetition, and before the later ones.
    pub(crate) before: Vec<Interval>,
    pub(crate) between: Vec<Interval>,
    /// The waits for a connection, and the own time between getting one and using it.
    pub(crate) connects: Vec<Interval>,
    pub(crate) held: Vec<Interval>,
    /// The waits for a broker to take a message.
    pub(crate) publishing: Vec<Interval>,
}

/// Requests of an endpoint that make the same calls in the same order, all of them or some.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Variant {
    pub stages: Vec<Stage>,
    /// The own time after the last call; one for each request.
    pub after: Vec<Interval>,
    /// The sum of the requests' weights.
    pub weight: u32,
    /// Requests that began like this, until a failed call ended them.
    pub cut_short: Vec<u32>,
}

impl Variant {
    pub fn new(shape: &[Group]) -> Self {
        let stages = shape.iter().map(|group| Stage {
            group: group.clone(),
            ..Stage::default()
        });
        Self {
            stages: stages.collect(),
            ..Self::default()
        }
    }

    /// The positions of its requests that ran to their end.
    pub(crate) fn requests(&self) -> impl Iterator<Item = u32> {
        self.after.iter().map(|interval| interval.request)
    }

    /// Adds a request: its groups of calls, each with its stage.
    pub(super) fn add(
        &mut self,
        place: u32,
        request: &Request,
        groups: &[&[Call]],
        stages: &[usize],
    ) {
        let within = |time: u64| time.clamp(request.start, request.end());
        let interval = |start: u64, end: u64| Interval {
            request: place,
            start: within(start),
            end: within(end.max(start)),
        };
        let mut times = vec![0; self.stages.len()];
        let mut free = request.start;
        for (calls, at) in groups.iter().zip(stages) {
            let (stage, first) = (&mut self.stages[*at], &calls[0]);
            let own = if times[*at] == 0 {
                &mut stage.before
            } else {
                &mut stage.between
            };
            own.push(interval(free, first.begin()));
            let connects = calls.iter().filter_map(|call| call.connect);
            stage
                .connects
                .extend(connects.map(|[asked, got]| interval(asked, got)));
            if let ([_], Some([_, got])) = (calls, first.connect) {
                stage.held.push(interval(got, first.start));
            }
            // With a coarse clock a call seems to begin too early, and then also ends too early.
            let early =
                Some(free.saturating_sub(first.begin())).filter(|early| *early <= CLOCK_ERROR_NS);
            let end = calls.iter().map(Call::awaited_until).max().unwrap_or(free);
            if let Target::Queue(_) = first.target {
                stage.publishing.push(interval(free.max(first.start), end));
            }
            free = free.max(end.saturating_add(early.unwrap_or(0)));
            times[*at] += 1;
        }
        self.after.push(interval(free, request.end()));
        self.weight = self.weight.saturating_add(request.weight);
        for (stage, times) in self.stages.iter_mut().zip(times) {
            stage.count(times, request.weight);
        }
    }

    /// Merges two variants if one of them makes a good part of the other's calls and no others.
    pub fn take_in(&mut self, other: &mut Self) -> bool {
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
        let mut rest = other.stages.iter_mut().peekable();
        for stage in &mut self.stages {
            match rest.next_if(|next| next.group == stage.group) {
                Some(same) => stage.take_in(same),
                None => stage.count(0, other.weight),
            }
        }
        self.after.append(&mut other.after);
        self.weight = self.weight.saturating_add(other.weight);
        true
    }

    /// Whether all steps of this variant are in the other one, in the same order.
    fn is_part_of(&self, other: &Self) -> bool {
        let mut others = other.stages.iter();
        let mut places = self.stages.iter();
        places.all(|place| others.any(|other| other.group == place.group))
    }
}

impl Stage {
    pub fn count(&mut self, times: u32, weight: u32) {
        let sum = self.times.entry(times).or_default();
        *sum = sum.saturating_add(weight);
    }

    fn take_in(&mut self, other: &mut Self) {
        for (times, weight) in other.times.iter() {
            self.count(*times, *weight);
        }
        self.before.append(&mut other.before);
        self.between.append(&mut other.between);
        self.connects.append(&mut other.connects);
        self.held.append(&mut other.held);
        self.publishing.append(&mut other.publishing);
    }
}
