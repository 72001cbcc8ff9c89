//! Smooth weighted round robin, as in nginx: shares exactly proportional to the weights, and the
//! turns of a heavy instance spread among those of the others.

use super::Usable;

/// Weights that are set later may be fractions, and are kept in these parts.
const PARTS_OF_A_WEIGHT: f64 = 1000.0;

/// Picks instances in proportion to their weights, and never one with weight 0.
#[derive(Clone, Debug)]
pub struct Weighted {
    instances: Vec<Share>,
}

#[derive(Clone, Copy, Debug)]
struct Share {
    weight: i64,
    /// What it has earned by its weight and not yet used; the sum over all instances is zero between picks.
    credit: i64,
}

impl Weighted {
    /// If there are more instances than weights, the weights repeat. Without weights, all are equal.
    pub(super) fn new(instances: u32, weights: &[u32]) -> Self {
        let weights = if weights.is_empty() {
            &[1][..]
        } else {
            weights
        };
        let share = |&weight| Share {
            weight: i64::from(weight),
            credit: 0,
        };
        Self {
            instances: weights
                .iter()
                .cycle()
                .take(instances as usize)
                .map(share)
                .collect(),
        }
    }

    pub(super) fn set_weights(&mut self, weights: &[f64]) {
        for (share, weight) in self.instances.iter_mut().zip(weights) {
            share.weight = (weight * PARTS_OF_A_WEIGHT) as i64;
        }
    }

    #[inline(never)]
    pub(super) fn pick(&mut self, usable: Usable<'_>) -> Option<u32> {
        let mut total = 0;
        let mut best: Option<(i64, u32)> = None;
        for position in 0..usable.len(self.instances.len() as u32) {
            let instance = usable.at(position);
            let share = &mut self.instances[instance as usize];
            if share.weight == 0 {
                continue;
            }
            share.credit += share.weight;
            total += share.weight;
            if best.is_none_or(|(credit, _)| share.credit > credit) {
                best = Some((share.credit, instance));
            }
        }
        let (_, instance) = best?;
        self.instances[instance as usize].credit -= total;
        Some(instance)
    }
}
