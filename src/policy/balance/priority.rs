//! Envoy's priority levels: requests go to the first level as far as its instances are healthy, the rest to the next.
//!
//! As in `load_balancer_base.cc` of Envoy, the health of a level is a whole percentage: the share of its instances that
//! are usable, times the overprovisioning factor, 100 at most. If all levels together have less than 100, each gets its
//! share of what there is, and levels below the panic threshold use all of their instances. Envoy rounds these shares to
//! whole percentages, which is not done here.

use crate::config::PriorityLevels;

/// The settings by which one caller rates its levels.
#[derive(Clone, Debug)]
pub(super) struct Levels {
    pub(super) config: PriorityLevels,
    /// See [`Balancer::spread_in_total_panic`](super::Balancer::spread_in_total_panic).
    pub(super) spreads_in_total_panic: bool,
}

/// How many instances a level has, and how many of them are usable.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Level {
    pub(super) healthy: u64,
    pub(super) all: u64,
}

impl PriorityLevels {
    /// The load of each level, as parts of their sum, which is 0 if no instance is usable.
    pub(super) fn loads(&self, levels: &[Level]) -> Vec<u64> {
        let factor = u64::from(self.overprovisioning);
        let mut left = 100;
        let loads = levels.iter().map(|level| {
            let health = (factor * level.healthy).checked_div(level.all);
            let load = health.unwrap_or(0).min(left);
            left -= load;
            load
        });
        loads.collect()
    }

    /// Whether a level uses all of its instances, when the loads of all levels add up to `total`.
    pub(super) fn panics(&self, level: Level, total: u64) -> bool {
        total < 100 && (level.healthy as f64) < self.panic_threshold * level.all as f64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The load of each level in per cent, by the percentages of usable instances.
    fn loads(healthy: &[u64]) -> Vec<f64> {
        let levels = healthy.iter().map(|&healthy| Level { healthy, all: 100 });
        let levels: Vec<Level> = levels.collect();
        let loads = PriorityLevels::default().loads(&levels);
        let sum: u64 = loads.iter().sum();
        let percent = |&load: &u64| 100.0 * load as f64 / sum as f64;
        loads.iter().map(percent).collect()
    }

    /// The tables of Envoy's documentation (`priority.rst`, v1.29.1).
    #[test]
    fn loads_are_those_of_envoys_tables() {
        let rows: [(&[u64], &[u64]); 17] = [
            (&[100, 100], &[100, 0]),
            (&[72, 100], &[100, 0]),
            (&[71, 100], &[99, 1]),
            (&[50, 100], &[70, 30]),
            (&[25, 100], &[35, 65]),
            (&[0, 100], &[0, 100]),
            (&[72, 72], &[100, 0]),
            (&[71, 71], &[99, 1]),
            (&[50, 50], &[70, 30]),
            (&[25, 25], &[50, 50]),
            (&[5, 65], &[7, 93]),
            (&[100, 100, 100], &[100, 0, 0]),
            (&[72, 72, 100], &[100, 0, 0]),
            (&[71, 71, 100], &[99, 1, 0]),
            (&[50, 50, 100], &[70, 30, 0]),
            (&[25, 25, 100], &[35, 35, 30]),
            (&[25, 25, 20], &[36, 36, 28]),
        ];
        for (healthy, expected) in rows {
            let found = loads(healthy);
            for (found, &expected) in found.iter().zip(expected) {
                // The table has whole percentages.
                let difference = (found - expected as f64).abs();
                assert!(difference < 1.0, "{healthy:?}: {found:?}");
            }
        }
    }

    /// The tables of `panic_threshold.rst`.
    #[test]
    fn levels_panic_where_envoys_do() {
        for (healthy, panics) in [
            ([25, 100], [false, false]),
            ([50, 60], [false, false]),
            ([25, 25], [true, true]),
            ([5, 65], [true, false]),
        ] {
            let config = PriorityLevels::default();
            let levels = healthy.map(|healthy| Level { healthy, all: 100 });
            let total = config.loads(&levels).iter().sum();
            let found = levels.map(|level| config.panics(level, total));
            assert_eq!(found, panics, "{healthy:?}");
        }
    }
}
