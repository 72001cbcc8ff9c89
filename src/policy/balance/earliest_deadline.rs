//! Envoy's schedule for weights that change (`EdfScheduler`): an instance that is picked has its next turn after the
//! reciprocal of its weight at that moment.

use super::Usable;

/// The next turns of all instances, on a clock of its own.
#[derive(Clone, Debug)]
pub(super) struct Schedule {
    pub(super) weights: Vec<f64>,
    deadlines: Vec<f64>,
    /// The deadline of the last pick.
    now: f64,
}

impl Schedule {
    pub(super) fn new(weights: &[f64]) -> Self {
        Self {
            weights: weights.to_vec(),
            deadlines: weights.iter().map(|weight| weight.recip()).collect(),
            now: 0.0,
        }
    }

    /// The instance whose turn it is; `None` if all usable ones have the same weight.
    pub(super) fn pick(&mut self, usable: Usable<'_>, active: &[u32]) -> Option<u32> {
        let count = usable.len(self.weights.len() as u32);
        let instances = (0..count).map(|position| usable.at(position) as usize);
        let weight = self.weights[instances.clone().next()?];
        if instances.clone().all(|it| self.weights[it] == weight) {
            return None;
        }
        let picked = instances.min_by(|a, b| self.deadlines[*a].total_cmp(&self.deadlines[*b]))?;
        // An instance that was not usable does not make up for the turns that it missed.
        self.now = self.now.max(self.deadlines[picked]);
        self.deadlines[picked] = self.now + f64::from(active[picked] + 1) / self.weights[picked];
        Some(picked as u32)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_are_the_weights_divided_by_the_active_requests_plus_one() {
        let mut schedule = Schedule::new(&[2.0, 1.0, 1.0]);
        let mut picks = [0_u32; 3];
        for _ in 0..800 {
            picks[schedule.pick(Usable::All, &[3, 0, 1]).unwrap() as usize] += 1;
        }
        // 2/4 : 1/1 : 1/2, give or take the first turns.
        for (picks, expected) in picks.into_iter().zip([200, 400, 200]) {
            assert!(picks.abs_diff(expected) <= 2, "{picks} of {expected}");
        }
        assert_eq!(schedule.pick(Usable::Some(&[1, 2]), &[0; 3]), None);
    }
}
