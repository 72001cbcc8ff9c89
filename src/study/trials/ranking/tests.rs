use super::{Contender, Criterion, Goal, Ranks, Score};
use crate::measure::key::MetricKey;
use crate::measure::objectives::Verdict::{self, Met, Missed, Unclear};
use crate::measure::objectives::{Compliance, Objective, ObjectiveVerdict};
use crate::record::Estimate;
use rand_distr::{Distribution, Normal};
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::SeedableRng;

const LOST: &str = "users.lost_work";
const P99: &str = "users.latency.p99";

/// A setting under one condition, with an SLO for its p99.
fn setting(verdict: Verdict, instances: &[f64], metrics: &[(&str, [f64; 3])]) -> Contender {
    let key = |name| MetricKey::parse(name).unwrap();
    let objective = Objective::of(key(P99), 100.0);
    let objectives = vec![ObjectiveVerdict {
        objective,
        value: Estimate::default(),
        verdict,
        doubt: None,
    }];
    let resources = instances
        .iter()
        .enumerate()
        .map(|(service, count)| (service.to_string(), *count));
    let keys = Vec::from_iter(metrics.iter().map(|(name, _)| key(name)).enumerate());
    let runs =
        [0, 1, 2].map(|run| Vec::from_iter(metrics.iter().map(|(_, values)| Some(values[run]))));
    let mut contender = Contender::new(Vec::new(), resources.collect());
    contender.add(
        Some(&Compliance {
            verdict,
            sure: true,
            objectives,
        }),
        &keys,
        &runs.each_ref().map(Vec::as_slice),
    );
    contender
}

/// The first setting, and what decided.
fn winner(all: &[Contender]) -> (usize, Option<Criterion>) {
    let Ranks { groups, decision } = Ranks::of(all);
    (groups[0][0], decision.lead.map(|lead| lead.criterion))
}

#[test]
fn each_criterion_outweighs_all_that_follow_it() {
    let order = [
        Criterion::Slos,
        Criterion::Recovery,
        Criterion::Harm,
        Criterion::Cost,
        Criterion::LostWork,
        Criterion::Degraded,
        Criterion::TimeToRecover,
        Criterion::TailLatency,
    ];
    let bad_in = |is_bad: &dyn Fn(usize) -> bool| {
        let loss = |at| if is_bad(at) { 0.5 } else { 0.25 };
        let metrics = [
            ("users.recovered", 1.0 - loss(1)),
            ("queues.mail.lost", loss(2)),
            (LOST, loss(4)),
            ("users.degraded", loss(5)),
            ("users.time_to_recover", loss(6)),
            (P99, loss(7)),
        ];
        let verdict = if is_bad(0) { Missed } else { Met };
        setting(
            verdict,
            &[4.0 * loss(3)],
            &metrics.map(|(name, value)| (name, [value; 3])),
        )
    };
    for (own, criterion) in order.into_iter().enumerate() {
        let both = [bad_in(&|at| at == own), bad_in(&|at| at > own)];
        assert_eq!(winner(&both), (1, Some(criterion)));
    }
}

#[test]
fn a_goal_comes_after_the_slos_and_before_the_rest() {
    let goal = Goal::of(MetricKey::parse("users.goodput").unwrap()).unwrap();
    let all = [(Missed, 30.0, 0.0), (Met, 10.0, 0.0), (Met, 20.0, 0.5)].map(
        |(verdict, goodput, lost)| {
            let mut own = setting(verdict, &[], &[(LOST, [lost; 3])]);
            own.scores
                .insert(1, Score::of_goal(&goal, [vec![Some(goodput); 3]]));
            own
        },
    );
    assert_eq!(Ranks::of(&all).groups, [[2], [1], [0]]);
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
        Ranks::of(&all.map(|lost| setting(Missed, &[], &[(LOST, lost)])));
    assert_eq!(groups, [vec![0, 1, 2], vec![3]]);
    assert_eq!((decision.equal, decision.undecided), (vec![1], vec![2]));
    assert!((decision.lead.unwrap().difference.mean.unwrap() - 0.02).abs() < 1e-12);
}

#[test]
fn an_unclear_verdict_counts_only_if_its_metric_differs() {
    let met = || setting(Met, &[], &[(P99, [90.0, 91.0, 92.0])]);
    let unclear = |p99| setting(Unclear, &[], &[(P99, p99)]);
    assert_eq!(winner(&[unclear([85.0, 99.0, 90.0]), met()]).1, None);
    assert_eq!(
        winner(&[unclear([98.0, 99.0, 100.0]), met()]),
        (1, Some(Criterion::Slos))
    );
}

#[test]
fn a_setting_is_not_cheaper_by_turning_requests_away() {
    let both = [(1.0, 0.99), (3.0, 0.0)].map(|(instances, lost)| {
        setting(
            Met,
            &[instances],
            &[("users.availability", [1.0 - lost; 3]), (LOST, [lost; 3])],
        )
    });
    assert_eq!(winner(&both), (1, Some(Criterion::LostWork)));
}

#[test]
fn a_latency_slo_is_not_won_by_turning_requests_away() {
    let both = [(Met, 0.6, 0.4), (Missed, 1.0, 0.05)].map(|(verdict, available, lost)| {
        setting(
            verdict,
            &[],
            &[("users.availability", [available; 3]), (LOST, [lost; 3])],
        )
    });
    assert_eq!(winner(&both), (1, Some(Criterion::LostWork)));
}

#[test]
fn a_further_queue_does_not_dilute_lost_work() {
    let queued = setting(
        Missed,
        &[],
        &[(LOST, [0.3; 3]), ("queues.mail.lost_work", [0.0; 3])],
    );
    assert_eq!(
        winner(&[queued, setting(Missed, &[], &[(LOST, [0.2; 3])])]).0,
        1
    );
}

/// The lost work differs with t = 0.4 ÷ 0.058 = 6.9, or p = 0.02.
#[test]
fn a_steady_p99_does_not_outweigh_a_likely_loss() {
    let both = [([0.3, 0.4, 0.5], 150.0), ([0.0; 3], 200.0)];
    let both = both.map(|(lost, p99)| setting(Missed, &[], &[(LOST, lost), (P99, [p99; 3])]));
    assert_eq!(winner(&both), (1, None));
}

#[test]
fn a_setting_is_cheaper_if_it_meets_the_slos_and_needs_more_of_nothing() {
    let ranks = |verdict| {
        let all = [([3.0, 3.0], 90.0), ([2.0, 5.0], 80.0), ([2.0, 6.0], 70.0)];
        Ranks::of(&all.map(|(instances, p99)| setting(verdict, &instances, &[(P99, [p99; 3])])))
            .groups
    };
    // The second is cheaper than the third. Neither is cheaper than the first, so there the p99 decides.
    assert_eq!(ranks(Met), [[1], [2], [0]]);
    assert_eq!(ranks(Missed), [[2], [1], [0]]);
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
        LOST,
        "users.degraded",
        "users.time_to_recover",
        P99,
    ];
    let mut draw = || {
        setting(
            Missed,
            &[],
            &names.map(|name| (name, [(); 3].map(|()| noise.sample(&mut random)))),
        )
    };
    let divided = (0..2000).filter(|_| winner(&[draw(), draw()]).1.is_some());
    assert!(divided.count() <= 100);
}

/// Two settings keep their order beside a third that has the lowest mean of lost work, but is too noisy to win by it.
#[test]
fn a_noisy_leader_does_not_reverse_two_others() {
    let all = [([0.0, 0.0, 0.27], 10.0), ([0.1; 3], 90.0), ([0.2; 3], 10.0)]
        .map(|(lost, p99)| setting(Met, &[], &[(LOST, lost), (P99, [p99; 3])]));
    assert_eq!(Ranks::of(&all[1..]).groups, [[0], [1]]);
    assert_eq!(Ranks::of(&all).groups, [[0], [1], [2]]);
}

#[test]
fn a_tiny_gain_in_lost_work_does_not_pay_for_many_degraded_responses() {
    let of = |lost, degraded| {
        setting(
            Met,
            &[],
            &[(LOST, [lost; 3]), ("users.degraded", [degraded; 3])],
        )
    };
    assert_eq!(
        winner(&[of(0.0, 0.5), of(0.01, 0.0)]),
        (1, Some(Criterion::Degraded))
    );
    assert_eq!(
        winner(&[of(0.0, 0.5), of(0.02, 0.0)]),
        (0, Some(Criterion::LostWork))
    );
}
