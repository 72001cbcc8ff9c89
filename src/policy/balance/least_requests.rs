//! The fewest outstanding requests, among all or among a few drawn at random (the power of two
//! choices; Envoy's and gRPC's least request).

use super::earliest_deadline::Schedule;
use super::{Usable, below};

/// The usable instance with the fewest requests of this caller in flight; ties are broken at random.
#[derive(Clone, Debug)]
pub struct LeastRequests {
    outstanding: Vec<u32>,
    choices: Option<u32>,
    with_replacement: bool,
    order: Order,
    /// Picks while the weights of the usable instances differ.
    schedule: Option<Box<Schedule>>,
}

/// Some order of the first `len` positions; each draw without replacement shuffles its beginning.
#[derive(Clone, Debug, Default)]
struct Order {
    len: u32,
    positions: Vec<u32>,
    /// The places that were swapped since the positions were ascending; complete while it is shorter than they are.
    swapped: Vec<u32>,
}

impl Order {
    /// With another length, the positions are ascending again. That takes no longer than the swaps since then took.
    fn resize(&mut self, len: u32) {
        if std::mem::replace(&mut self.len, len) == len {
            return;
        }
        if self.swapped.len() >= self.positions.len() {
            self.swapped.clear();
            self.positions.clear();
        }
        for place in self.swapped.drain(..) {
            self.positions[place as usize] = place;
        }
        self.positions.extend(self.positions.len() as u32..len);
    }

    fn swap(&mut self, one: u32, other: u32) {
        self.positions.swap(one as usize, other as usize);
        if self.swapped.len() < self.positions.len() {
            self.swapped.extend([one, other]);
        }
    }
}

impl LeastRequests {
    pub(super) fn new(instances: u32, choices: Option<u32>, with_replacement: bool) -> Self {
        Self {
            outstanding: vec![0; instances as usize],
            choices: choices.map(|n| n.max(1)),
            with_replacement,
            order: Order::default(),
            schedule: None,
        }
    }

    pub(super) fn set_weights(&mut self, weights: &[f64]) {
        match &mut self.schedule {
            Some(schedule) => weights.clone_into(&mut schedule.weights),
            None => self.schedule = Some(Box::new(Schedule::new(weights))),
        }
    }

    #[inline(never)]
    pub(super) fn pick(
        &mut self,
        usable: Usable<'_>,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        let n = usable.len(self.outstanding.len() as u32);
        if n <= 1 {
            return (n == 1).then(|| usable.at(0));
        }
        if let Some(schedule) = &mut self.schedule
            && let Some(picked) = schedule.pick(usable, &self.outstanding)
        {
            return Some(picked);
        }
        match self.choices {
            Some(choices) if self.with_replacement => {
                self.least((0..choices).map(|_| usable.at(below(n, random))))
            }
            Some(choices) if choices < n => self.drawn(usable, n, choices, random),
            _ => Some(self.scan(usable, n, random)),
        }
    }

    #[inline]
    pub(super) fn sent(&mut self, instance: u32) {
        self.outstanding[instance as usize] += 1;
    }

    #[inline]
    pub(super) fn ended(&mut self, instance: u32) {
        let outstanding = &mut self.outstanding[instance as usize];
        debug_assert!(*outstanding > 0, "more requests ended than were sent");
        *outstanding = outstanding.saturating_sub(1);
    }

    /// Without replacement. The draws come in random order, so taking the first one breaks a tie at random.
    fn drawn(
        &mut self,
        usable: Usable<'_>,
        n: u32,
        choices: u32,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        self.order.resize(n);
        // The beginning of a Fisher-Yates shuffle is uniform whatever the order was before.
        for i in 0..choices {
            self.order.swap(i, i + below(n - i, random));
        }
        self.least(
            self.order.positions[..choices as usize]
                .iter()
                .map(|&position| usable.at(position)),
        )
    }

    fn least(&self, candidates: impl Iterator<Item = u32>) -> Option<u32> {
        candidates.min_by_key(|&instance| self.outstanding[instance as usize])
    }

    fn scan(&self, usable: Usable<'_>, n: u32, random: &mut impl FnMut() -> u64) -> u32 {
        let load = |position| self.outstanding[usable.at(position) as usize];
        let (mut least, mut ties, mut first) = (u32::MAX, 0, 0);
        for position in 0..n {
            let load = load(position);
            if load < least {
                (least, ties, first) = (load, 1, position);
            } else if load == least {
                ties += 1;
            }
        }
        let position = match ties {
            1 => first,
            _ => {
                let chosen = below(ties, random) as usize;
                (first..n)
                    .filter(|&p| load(p) == least)
                    .nth(chosen)
                    .unwrap_or(first)
            }
        };
        usable.at(position)
    }
}
