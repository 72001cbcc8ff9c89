//! Slow start: an instance that a caller has just learned of gets fewer requests at first.
//!
//! With `preset: envoy`, that lowers its weight in the balancer. Any other balancer picks as usual; if the instance is new,
//! the pick is accepted with the instance's share as the probability, and otherwise the balancer picks again.

use super::BalancingConfig;
use super::hosts::Hosts;
use crate::core::NONE;
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use model::WarmUpCurve;
use policy::Usable;
use policy::balance::Balancer;
use policy::config::BalancerConfig;
use std::sync::Arc;

/// The largest number of picks for one attempt. Several are needed if all instances are new.
const MAX_PICKS: u64 = 100;

/// Separates these random numbers from the others of an attempt.
const NEWCOMER: u64 = 0x6e65_7763_6f6d_6572;

/// The slow start of one caller.
#[derive(Debug)]
pub(super) struct SlowStart {
    window: Duration,
    curve: WarmUpCurve,
    /// Whether the balancer compares instances, and would therefore pick the same one again.
    compares: bool,
    /// By instance, if the balancer takes weights: the full ones.
    full_weights: Option<Arc<[f64]>>,
    /// The weights at the last pick.
    weights: Vec<f64>,
}

impl SlowStart {
    pub(super) fn of(config: &BalancingConfig) -> Option<Self> {
        Some(Self {
            window: config.slow_start?,
            curve: config.warm_up,
            compares: compares(&config.balancer),
            full_weights: config.weights.clone(),
            weights: Vec::new(),
        })
    }

    /// Picks an instance. `balance` asks the balancer once, with a key.
    #[cold]
    pub(super) fn pick(
        &mut self,
        now: Instant,
        key: u64,
        hosts: &mut Hosts,
        balancer: &mut Balancer,
        balance: impl Fn(&mut Balancer, Usable<'_>, u64) -> u32,
    ) -> u32 {
        let window = self.window.as_secs_f64();
        let curve = self.curve;
        let share = |hosts: &Hosts, host| {
            let age = hosts
                .candidate_since(host)
                .map(|since| now.since(since).as_secs_f64());
            age.map_or(1.0, |age| curve.weight(age / window))
        };
        if let Some(full) = &self.full_weights {
            self.weights.clear();
            self.weights.extend(
                (0..)
                    .zip(&**full)
                    .map(|(host, full)| full * share(hosts, host)),
            );
            balancer.set_weights(&self.weights);
            return balance(balancer, hosts.usable(now), key);
        }
        let (mut refused, count) = (Vec::new(), hosts.count);
        let mut last = NONE;
        for number in 0..MAX_PICKS {
            let key = match number {
                0 => key,
                again => Keyed::child(key, again),
            };
            let usable = hosts.usable(now);
            let gaps = usable.positions(count, &refused);
            let picked = balance(balancer, usable.except(&gaps), key);
            if picked == NONE {
                break;
            }
            last = picked;
            let share = share(hosts, picked);
            if share == 1.0 || Keyed::new(key ^ NEWCOMER).unit() < share {
                break;
            }
            if self.compares {
                refused.push(picked);
            }
        }
        last
    }
}

fn compares(balancer: &BalancerConfig) -> bool {
    match balancer {
        BalancerConfig::LeastRequests { .. } | BalancerConfig::PeakEwma { .. } => true,
        BalancerConfig::ZoneAware { within, .. } => compares(within),
        _ => false,
    }
}
