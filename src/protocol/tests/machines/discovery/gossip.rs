//! A group that uses gossip, and its detection times compared with the formulas of the paper.

use super::net::{Context, Failures, Net, Node};
use clock::{Duration, Instant};
use std::collections::BTreeSet;
use stormglass_protocol::discovery::*;

pub(crate) struct GossipNode {
    machine: Gossip,
    /// Whether it is a member from the start.
    is_first: bool,
    instances: u32,
    alive: BTreeSet<u32>,
}

/// As in memberlist's own test of `suspicionTimeout`.
#[test]
fn suspicion_lasts_longer_in_larger_groups() {
    for (members, expected) in [
        (5, 1000),
        (10, 1000),
        (50, 1698),
        (100, 2000),
        (500, 2698),
        (1000, 3000),
    ] {
        let timeout = GossipConfig::suspicion_timeout(members, Duration::from_secs(1));
        assert_eq!(timeout, Duration::from_millis(4 * expected), "{members}");
    }
}

impl GossipNode {
    pub(crate) fn new(
        config: &GossipConfig,
        instances: u32,
        node: u32,
        now: Instant,
        start: u32,
        seed: u64,
    ) -> Self {
        let everyone: Vec<u32> = (0..config.members).collect();
        let seed = seed ^ u64::from(node) << 32 ^ u64::from(start) << 48;
        Self {
            machine: Gossip::new(config, node, &everyone, now, seed).unwrap(),
            is_first: start == 0,
            instances,
            alive: BTreeSet::from([node]),
        }
    }

    fn act(&mut self, actions: Vec<GossipAction>, context: &mut Context<Box<[u8]>, GossipTimer>) {
        let news = actions
            .iter()
            .any(|action| matches!(action, GossipAction::Changed { .. }));
        for action in actions {
            match action {
                GossipAction::Send(to, bytes) => context.sent.push((to, bytes)),
                GossipAction::SetTimer(timer, at) => context.set.push((at, timer)),
                GossipAction::Changed {
                    address,
                    alive: true,
                } => assert!(self.alive.insert(address), "news of {address} are none"),
                GossipAction::Changed { address, .. } => {
                    assert!(self.alive.remove(&address), "news of {address} are none");
                }
            }
        }
        if !news {
            return;
        }
        let own = context.me;
        let machine: BTreeSet<u32> = self
            .machine
            .alive_since()
            .map(|(address, _)| address)
            .chain([own])
            .collect();
        assert_eq!(
            self.alive, machine,
            "what was told is what the machine knows"
        );
    }
}

impl Node for GossipNode {
    type Message = Box<[u8]>;
    type Timer = GossipTimer;

    fn start(&mut self, context: &mut Context<Box<[u8]>, GossipTimer>) {
        let mut out = Vec::new();
        if self.is_first {
            self.machine.start_among(context.now, &mut out);
        } else {
            self.machine.start(context.now, &mut out);
        }
        self.act(out, context);
    }

    fn on_message(
        &mut self,
        _: u32,
        message: Box<[u8]>,
        context: &mut Context<Box<[u8]>, GossipTimer>,
    ) {
        let mut out = Vec::new();
        self.machine.on_message(context.now, &message, &mut out);
        self.act(out, context);
    }

    fn on_timer(&mut self, timer: GossipTimer, context: &mut Context<Box<[u8]>, GossipTimer>) {
        let mut out = Vec::new();
        self.machine.on_timer(context.now, timer, &mut out);
        self.act(out, context);
    }

    fn view(&self) -> Option<Vec<bool>> {
        let view = (0..self.instances).map(|instance| self.alive.contains(&instance));
        Some(view.collect())
    }
}

const SECOND: Duration = Duration::from_secs(1);

fn group(members: u32, seed: u64) -> Net<GossipNode> {
    let config = GossipConfig {
        probe_interval: SECOND,
        probe_timeout: Duration::from_millis(500),
        indirect_probes: 3,
        suspect_for: Duration::from_secs(4),
        members,
    };
    let failures = Failures {
        loss: 0.0,
        slowest: Duration::from_millis(1),
        calm: Instant::ZERO,
    };
    Net::new(members, seed, failures, move |node, now, start| {
        GossipNode::new(&config, members, node, now, start, seed)
    })
}

/// Member 0 crashes just before the probes of second `at`. Returns the period, counted from then on, in which
/// it was first probed (periods end with the suspicion), and the time until all members knew; `None` if that
/// took longer than `patience`.
fn periods(members: u32, seed: u64, at: u64, patience: u64) -> (u64, Option<Duration>) {
    let mut net = group(members, seed);
    let round = Instant::ZERO + SECOND.saturating_mul(at);
    net.crash(Instant::from_nanos(round.as_nanos() - 1), 0);
    let (mut first, mut all) = (None, None);
    net.run(round + Duration::from_secs(patience), |net| {
        if first.is_some() && all.is_some() {
            return;
        }
        let knows =
            |node: &Option<GossipNode>| node.as_ref().is_some_and(|n| !n.alive.contains(&0));
        let count = net.nodes.iter().filter(|node| knows(node)).count();
        if count > 0 && first.is_none() {
            first = Some(net.now);
        }
        if count as u32 == members - 1 && all.is_none() {
            all = Some(net.now.since(round));
        }
    });
    let first = first.expect("it is found out").since(round).as_nanos();
    let suspicion = first - 4 * SECOND.as_nanos();
    assert_eq!(suspicion % SECOND.as_nanos(), 0, "at the end of a period");
    (suspicion / SECOND.as_nanos(), all)
}

/// Each member probes in its own shuffled rounds, all at the same times. The probability that none of n − 1
/// members probes the victim in one period is (1 − 1/(n − 1))^(n − 1), about 1/e: the first probe comes in
/// period e/(e − 1) ≈ 1.58 on average (section 3.1 of the paper, for draws with replacement; with rounds, the
/// difference is small).
#[test]
fn the_first_probe_of_the_dead_comes_after_the_paper_s_mean_time() {
    let (seeds, members) = (400, 20);
    let found = (0..seeds).map(|seed| periods(members, seed, 2 + seed % 19, 14).0);
    let mean = found.sum::<u64>() as f64 / seeds as f64;
    let expected = 1.0 / (1.0 - (-1.0_f64).exp());
    // A geometric distribution with this mean has a standard deviation of 0.96: 3 standard errors are 0.14.
    assert!(
        (mean - expected).abs() < 0.14,
        "{mean}, expected {expected}"
    );
}

/// The paper's section 4.3: a round is a shuffle of all, so that between two probes of one member by
/// another lie at most 2(n − 1) − 2 others.
#[test]
fn every_member_is_probed_within_two_rounds() {
    for members in 2..7 {
        let longest = (0..60)
            .map(|seed| periods(members, seed, 20 + seed % 11, 30).0)
            .max();
        let most = 2 * u64::from(members - 1) - 1;
        assert!(longest <= Some(most), "{members}: {longest:?}");
    }
}

/// The first member knows at the end of its suspicion, and spreads the news: members send to three others five
/// times a second, and each of them repeats it ⌈4·log₁₀ 21⌉ = 6 times. The probability that one of 19 members
/// never receives it is about 19·e⁻⁶ = 5 %; that member finds out by its own probe, at most two rounds later.
#[test]
fn news_reach_everyone() {
    let (members, seeds) = (20, 100);
    let mut quick = 0;
    for seed in 0..seeds {
        let (period, all) = periods(members, seed, 2 + seed % 19, 60);
        let first = Duration::from_secs(period + 4);
        let all = all.expect("everyone knows within two rounds and a suspicion");
        assert!(all >= first);
        quick += u32::from(all <= first.saturating_add(Duration::from_secs(2)));
    }
    assert!(quick >= 85, "{quick}");
}

#[test]
fn the_same_seed_gives_the_same_run() {
    let run = |seed| {
        let mut net = group(9, seed);
        net.crash(Instant::ZERO + Duration::from_secs(7), 3);
        net.run(Instant::ZERO + Duration::from_secs(60), |_| {});
        net.messages
    };
    assert_eq!(run(5), run(5));
    assert_ne!(run(5), run(6));
}
