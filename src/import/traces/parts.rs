//! The recorded times behind the steps of a model. They stay as recorded until the configuration has been read: what
//! is waiting in them, and what is work, depends on it.

use super::requests::Requests;
use super::variant::Interval;
use recordings::quantiles::median;
use recordings::spans::Name;
use sorted::Order;
use system::notation::Distribution;
use system::{Origin, Sourced, Step};

/// A shorter wait is not worth a step.
const SHORT: f64 = 200e3;
/// A shorter step seldom loses its core, so that its times say nothing. It is taken to compute.
const SLICE: u64 = 3_000_000;

/// What a time was spent on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Spent {
    /// A handler had no call in progress.
    Own,
    /// The same, between getting a connection and using it.
    Held,
    /// A call to a service without spans; the intervals are within the caller's requests.
    Unrecorded,
    /// Getting a connection to this store.
    Connect(Name),
    /// Publishing a message to this queue.
    Publish(Name),
}

impl Spent {
    /// Whether the time needs no CPU.
    pub(super) fn is_wait(self) -> bool {
        matches!(self, Self::Connect(_) | Self::Publish(_))
    }
}

/// The times of one step.
#[derive(Clone, Debug)]
pub(super) struct Part {
    /// The service that has the step.
    pub(super) service: Name,
    pub(super) spent: Spent,
    pub(super) intervals: Vec<Interval>,
    /// A factor for the times, where the model has the step more often than requests had.
    pub(super) scale: f64,
    /// The part to which its times are added, request by request, if it is too short for a step of its own.
    pub(super) joins: Option<usize>,
}

impl Part {
    /// Whether it usually takes long enough to be waiting, or to lose its core.
    pub(super) fn is_long(&self) -> bool {
        median(
            self.intervals
                .iter()
                .map(|interval| interval.end - interval.start),
        ) >= SLICE
    }

    pub(super) fn total(&self) -> f64 {
        self.intervals
            .iter()
            .map(|interval| (interval.end - interval.start) as f64)
            .sum()
    }
}

/// Turns parts into steps. `times` has the work of a part's intervals, each with its request; it may leave some out.
pub(super) fn steps(
    parts: &[Part],
    requests: &Requests,
    mut times: impl FnMut(&Part) -> Vec<(u32, u64)>,
) -> Vec<Option<Step>> {
    let mut all: Vec<Vec<(u32, u64)>> = parts.iter().map(&mut times).collect();
    all.iter_mut().for_each(|times| times.order());
    for (at, part) in parts.iter().enumerate() {
        let Some(main) = part.joins else { continue };
        for (request, time) in std::mem::take(&mut all[at]) {
            if let Ok(found) = all[main].binary_search_by_key(&request, |(request, _)| *request) {
                all[main][found].1 = all[main][found].1.saturating_add(time);
            }
        }
    }
    let step = |(part, times): (&Part, Vec<(u32, u64)>)| {
        let weighted = times.iter().map(|(at, time)| {
            (
                (*time as f64 * part.scale) as u64,
                requests.all[*at as usize].weight,
            )
        });
        let whole = median(
            times
                .iter()
                .map(|(at, _)| requests.all[*at as usize].duration),
        );
        let time = Distribution::of_part(&mut unweighted(weighted.collect()), whole);
        let is_none = matches!(time, Distribution::Constant(time) if time < SHORT);
        let is_zero = matches!(time, Distribution::Constant(0.0));
        let time = Sourced::new(time, Origin::Measured(times.len()));
        match part.spent {
            _ if part.joins.is_some() => None,
            Spent::Connect(_) | Spent::Publish(_) => (!is_none).then_some(Step::Wait(time)),
            Spent::Held if is_zero => None,
            Spent::Own | Spent::Held | Spent::Unrecorded => Some(Step::Compute(time)),
        }
    };
    parts.iter().zip(all).map(step).collect()
}

/// As many values, in the same order, in which each is as frequent as its weight says.
pub fn unweighted(values: Vec<(u64, u32)>) -> Vec<u64> {
    let all: f64 = values.iter().map(|(_, weight)| f64::from(*weight)).sum();
    let (mut drawn, mut sum) = (Vec::with_capacity(values.len()), 0.0);
    for (value, weight) in &values {
        sum += f64::from(*weight);
        drawn.resize((sum * values.len() as f64 / all).round() as usize, *value);
    }
    drawn
}
