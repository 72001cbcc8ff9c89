use measure::key::MetricKey;
use measure::objectives::Verdict;
use measure::objectives::Verdict::{Met, Missed, Unclear};
use measure::objectives::{Compliance, Objective, ObjectiveVerdict};
use rand_distr::{Distribution, Normal};
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::SeedableRng;
use record::Estimate;
use trials::ranking::goal_of;
use trials::ranking::{Contender, Criterion, Ranks, Score};

const LOST: &str = "users.lost_work";
const P99: &str = "users.latency.p99";
const SLOW: &str = "users.above_slo.p99";

/// Adds a condition with an SLO for the p99 of `users`.
fn add(own: &mut Contender, verdict: Verdict, metrics: &[(&str, [f64; 3])]) {
    let key = |name| MetricKey::parse(name).unwrap();
    let objectives = vec![ObjectiveVerdict {
        objective: Objective::of(key(P99), 100.0),
        value: Estimate::default(),
        verdict,
        doubt: None,
    }];
    let keys = Vec::from_iter(metrics.iter().map(|(name, _)| key(name)).enumerate());
    let column = |at: usize| metrics[at].1.map(Some).to_vec();
    let compliance = Compliance {
        verdict,
        sure: true,
        objectives,
    };
    own.add(Some(&compliance), &keys, &column);
}

/// A setting under one condition.
fn setting(verdict: Verdict, instances: &[f64], metrics: &[(&str, [f64; 3])]) -> Contender {
    let resources = instances.iter().enumerate();
    let resources = resources.map(|(service, count)| (service.to_string(), *count));
    let mut own = Contender::new(Vec::new(), resources.collect());
    add(&mut own, verdict, metrics);
    own
}

/// The first setting, and what decided.
fn winner(all: &[Contender]) -> (usize, Option<Criterion>) {
    let Ranks { groups, decision } = Ranks::of(all);
    (groups[0][0], decision.lead.map(|lead| lead.criterion))
}

#[test]
fn each_criterion_outweighs_all_that_follow_it() {
    let goal = goal_of(MetricKey::parse("users.goodput").unwrap()).unwrap();
    let order = [
        Criterion::Slos,
        Criterion::Recovery,
        Criterion::Harm,
        Criterion::Shortfall,
        Criterion::Goal(goal.clone()),
        Criterion::Served,
        Criterion::Cost,
        Criterion::LostWork,
        Criterion::Degraded,
        Criterion::TimeToRecover,
        Criterion::TailLatency,
    ];
    let bad_in = |own: usize, is_bad: &dyn Fn(usize) -> bool| {
        let loss = |at| if is_bad(at) { 0.75 } else { 0.25 };
        let metrics = [
            ("users.recovered", 1.0 - loss(1)),
            ("queues.mail.lost", loss(2)),
            (SLOW, loss(3)),
            (LOST, loss(5)),
            ("users.degraded", 0.0),
            ("robots.lost_work", loss(7)),
            ("robots.degraded", loss(8)),
            ("users.time_to_recover", 1e4 * loss(9)),
            (P99, loss(10)),
        ];
        // Only settings that miss their SLOs fall short.
        let verdict = if is_bad(0) || own == 3 { Missed } else { Met };
        let metrics = metrics.map(|(name, value)| (name, [value; 3]));
        let mut setting = setting(verdict, &[4.0 * loss(6)], &metrics);
        let goodput = Score::of_goal(&goal, [(0, vec![Some(1.0 - loss(4)); 3])]);
        setting.scores.insert(4, goodput);
        setting
    };
    for (own, criterion) in order.into_iter().enumerate() {
        let both = [bad_in(own, &|at| at == own), bad_in(own, &|at| at > own)];
        assert_eq!(winner(&both), (1, Some(criterion)));
    }
}

/// The SLO allows 1 % of slow requests. The first setting saves 4 points under one condition, and adds 60 under the other.
#[test]
fn the_size_of_a_miss_counts_and_a_rival_gets_its_break_even() {
    let all = [[0.0, 0.65], [0.05, 0.05]].map(|shares| {
        let mut own = Contender::new(Vec::new(), Default::default());
        for share in shares {
            let verdict = if share > 0.01 { Missed } else { Met };
            add(&mut own, verdict, &[(SLOW, [share; 3])]);
        }
        own
    });
    assert_eq!(winner(&all), (1, Some(Criterion::Shortfall)));
    let [trade_off] = &Ranks::of(&all).decision.trade_offs[..] else {
        panic!("there is one rival");
    };
    assert_eq!(trade_off.gains, [(0, Criterion::Shortfall)]);
    assert_eq!(trade_off.losses, [(1, Criterion::Shortfall)]);
    assert!((trade_off.break_even.unwrap() - 15.0).abs() < 1e-9);
}

#[test]
fn settings_are_as_good_only_if_their_pairs_show_it() {
    // All their intervals overlap. They lose 1 % more, an unknown amount more, and 10 % more than the first.
    let all = [
        [0.1, 0.2, 0.3],
        [0.102, 0.202, 0.302],
        [0.3, 0.2, 0.11],
        [0.12, 0.22, 0.32],
    ];
    let Ranks { groups, decision } =
        Ranks::of(&all.map(|lost| setting(Missed, &[], &[("robots.lost_work", lost)])));
    assert_eq!(groups, [vec![0, 1, 2], vec![3]]);
    assert_eq!((decision.equal, decision.undecided), (vec![1], vec![2]));
    assert!((decision.lead.unwrap().difference.mean.unwrap() - 0.02).abs() < 1e-12);
}

#[test]
fn an_unclear_verdict_comes_after_a_sure_one_but_may_share_its_rank() {
    let both = [Unclear, Met].map(|verdict| setting(verdict, &[], &[(P99, [90.0; 3])]));
    assert_eq!(Ranks::of(&both).groups, [[1, 0]]);
}

#[test]
fn a_setting_is_not_cheaper_by_turning_away_requests_of_a_workload_with_an_slo() {
    let of = |workload| {
        let both = [(1.0, 0.99), (3.0, 0.0)];
        winner(&both.map(|(instances, lost)| setting(Met, &[instances], &[(workload, [lost; 3])])))
    };
    assert_eq!(of(LOST), (1, Some(Criterion::Served)));
    assert_eq!(of("robots.lost_work"), (0, Some(Criterion::Cost)));
}

#[test]
fn a_workload_without_an_slo_does_not_overrule_one() {
    let both = [(0.02, 0.0), (0.5, 1.0)].map(|(slow, served)| {
        let robots = [
            ("robots.recovered", served),
            ("robots.lost_work", 1.0 - served),
        ];
        let metrics = [(SLOW, slow), robots[0], robots[1]];
        setting(
            Missed,
            &[],
            &metrics.map(|(name, value)| (name, [value; 3])),
        )
    });
    assert_eq!(winner(&both), (0, Some(Criterion::Shortfall)));
}

#[test]
fn a_further_queue_does_not_dilute_lost_work() {
    let metrics = [
        ("robots.lost_work", [0.3; 3]),
        ("queues.mail.lost_work", [0.0; 3]),
    ];
    let plain = setting(Missed, &[], &[("robots.lost_work", [0.2; 3])]);
    assert_eq!(winner(&[setting(Missed, &[], &metrics), plain]).0, 1);
}

/// Each has the best p99, and falls 9 points shorter than the steady setting on average.
#[test]
fn noise_gains_a_setting_no_place() {
    for slow in [[0.2; 3], [0.1, 0.2, 0.3], [0.0, 0.0, 0.6]] {
        let all = [(slow, 10.0), ([0.11; 3], 90.0), ([0.01; 3], 90.0)];
        let all = all.map(|(slow, p99)| setting(Missed, &[], &[(SLOW, slow), (P99, [p99; 3])]));
        let ranks = Ranks::of(&all);
        assert_eq!(ranks.groups.concat(), [2, 1, 0]);
        assert_eq!(ranks.groups[0], [2]);
    }
}

#[test]
fn a_setting_is_cheaper_if_it_meets_the_slos_and_needs_more_of_nothing() {
    let order = |verdict| {
        let all = [([3.0, 3.0], 90.0), ([2.0, 5.0], 80.0), ([2.0, 6.0], 70.0)];
        Ranks::of(&all.map(|(instances, p99)| setting(verdict, &instances, &[(P99, [p99; 3])])))
            .groups
            .concat()
    };
    // The second is cheaper than the third. Neither is cheaper than the first, so there the p99 decides.
    assert_eq!(order(Met), [1, 0, 2]);
    assert_eq!(order(Missed), [2, 1, 0]);
}

#[test]
fn noise_divides_at_most_one_pair_in_twenty() {
    let (mut random, noise) = (
        Xoshiro256PlusPlus::seed_from_u64(1),
        Normal::new(0.5, 0.1).unwrap(),
    );
    let names = [
        "users.recovered",
        "queues.mail.lost",
        SLOW,
        LOST,
        "users.degraded",
        "users.time_to_recover",
        P99,
    ];
    let mut draw = || {
        let metrics = names.map(|name| (name, [(); 3].map(|()| noise.sample(&mut random))));
        setting(Missed, &[], &metrics)
    };
    let divided = (0..2000).filter(|_| winner(&[draw(), draw()]).1.is_some());
    assert!(divided.count() <= 100);
}
