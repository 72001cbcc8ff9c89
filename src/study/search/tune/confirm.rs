//! From the settings that were tried to an answer.
//!
//! The best of many settings is partly the luckiest, and tends to sit on an objective. So the finalists get more
//! replications, and are then tested in their order on replications that the search has not seen. The one ranking then
//! decides between the first that passes, its rivals, and today's setting.

use super::field::Field;
use super::space::Point;
use super::{Standing, TuneOutcome};
use crate::cure::{Change, Fixer};
use itertools::{Itertools, chain, izip};
use measure::objectives::{Judgement, Verdict};
use record::Estimate;
use record::error::StudyError;
use sorted::{Order, Ordered};
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::ranking::{Criterion, Lead, Rationale};
use trials::stopping::{HalfWidth, until_precise};

/// The finalists among the settings that hold, and among those that may.
const FINALISTS: usize = 6;
const DOUBTFUL: usize = 3;
/// So many settings that are as good as the best, and nearer to today's, are tested as well.
const NEAREST: usize = 3;
/// Finalists that turn out worse are replaced so often.
const ROUNDS: usize = 4;
/// After so many winners have failed the test of every fix, no further settings enter.
const MAX_REFUSED: usize = 8;
/// With a smaller margin, the first replications are not trusted: they may all lack a rare slow spell.
const NARROW: f64 = 0.1;

/// What fresh replications have shown.
pub(super) struct Confirmed<'a> {
    pub(super) field: Field<'a>,
    pub(super) best: Point,
    /// The settings that hold, and that no other beats in all goals.
    pub(super) front: Vec<Point>,
    /// The settings of the space that were ranked, the best first.
    pub(super) ranked: Vec<Point>,
    pub(super) decision: Rationale<Point>,
    pub(super) unsure: Vec<Point>,
    /// `best`, or today's setting if that is as good.
    pub(super) answer: Point,
    pub(super) outcome: TuneOutcome,
    /// Why better settings have failed the test of every fix.
    pub(super) rejected: Vec<String>,
}

impl Confirmed<'_> {
    pub(super) fn holds(&self) -> bool {
        self.outcome != TuneOutcome::NothingMeets
    }
}

pub(super) fn confirm<'a>(search: &mut Field<'a>) -> Result<Confirmed<'a>, StudyError> {
    let (finalists, today) = (race(search)?, &search.problem.today);
    let (mut field, mut open) = (search.fresh(), finalists.clone());
    let (mut best, front) = loop {
        let next = search.unbeaten(&open);
        decide(&mut field, &next)?;
        field.prolong(&next)?;
        if next.is_empty() {
            let (best, front) = choose(&field, &field.select(Judgement::holds));
            compare(&mut field, &best, today)?;
            open = overlooked(search, &field, &best);
            if open.is_empty() {
                break (best, front);
            }
            continue;
        }
        if next.iter().all(|point| field.judgement(point).is_met()) {
            let (best, front) = choose(&field, &next);
            // With the replications that this adds, it may no longer be sure.
            compare(&mut field, &best, today)?;
            if field.judgement(&best).is_met() {
                break (best, front);
            }
        }
        open.retain(|point| !next.contains(point) || field.judgement(point).is_met());
    };
    // Goals count only among settings that meet the SLOs. Two of them have had their say in the front.
    let has_goals = search.problem.has_named_goals && field.judgement(&best).holds();
    let goals = usize::from(has_goals && search.problem.goals.len() == 1);
    let mut entrants = rivals(search, &finalists, &best, (has_goals, goals));
    decide(&mut field, &entrants)?;
    if has_goals && goals == 0 {
        entrants.retain(|rival| {
            sureness(&field, rival) != sureness(&field, &best) && rival == today
                || field
                    .differences(rival, &best)
                    .iter()
                    .all(|goal| goal.verdict != Standing::Worse)
        });
    }
    let (mut compared, mut rejected, mut refused) = (vec![best.clone()], Vec::new(), Vec::new());
    let (mut ranked, decision) = loop {
        let (ranked, decision) = rank(&field, &entrants, goals);
        best = ranked
            .iter()
            .find(|point| !point.is_empty())
            .unwrap_or(&best)
            .clone();
        if compared.contains(&best) {
            let Some(why) = objection_to(&field, &ranked[0])? else {
                break (ranked, decision);
            };
            entrants.retain(|point| *point != ranked[0]);
            rejected.push(why);
            refused.push(ranked[0].clone());
            if refused.len() < MAX_REFUSED {
                let next = Vec::from_iter(runner_up(search, &entrants, &refused));
                decide(&mut field, &next)?;
                field.prolong(&next)?;
                entrants.extend(next);
            }
            continue;
        }
        // The further and longer runs of a new winner may change the ranking again.
        compare(&mut field, &best, today)?;
        compared.push(best.clone());
    };
    let mut unsure = field.select(Judgement::holds);
    unsure.retain(|point| {
        field.holds(point)
            && sureness(&field, point) < sureness(&field, &best)
            && beats(&field, point, &best)
    });
    let answer = ranked[0].clone();
    ranked.retain(|point| !point.is_empty());
    let outcome = if !field.holds(&answer) {
        TuneOutcome::NothingMeets
    } else if answer == *today {
        TuneOutcome::KeepToday
    } else {
        TuneOutcome::Found
    };
    Ok(Confirmed {
        field,
        best,
        front,
        ranked,
        decision,
        unsure,
        answer,
        outcome,
        rejected,
    })
}

/// Without the user's own space or goal, the answer is a fix, and must pass the test of every fix.
fn objection_to(
    Field { problem, .. }: &Field<'_>,
    point: &Point,
) -> Result<Option<String>, StudyError> {
    if problem.policies.is_none() || problem.has_named_goals || *point == problem.today {
        return Ok(None);
    }
    let sets = problem.stated(point);
    let change = Change::given(String::new(), sets.clone(), None);
    let fixer = Fixer::under(&problem.bench, &Conditions::default(), Effort::ONCE)?;
    let why = fixer.map_or(Ok(None), |fixer| fixer.objection(&change))?;
    Ok(why.map(|why| {
        format!(
            "`{}` is not offered, because {why}",
            sets.iter()
                .filter(|set| !problem.is_today(set))
                .format("`, `")
        )
    }))
}

/// The best setting of the search that is nearer to the SLOs than today's, has not entered, and does not repeat the changes of
/// one that was `refused`.
fn runner_up(search: &Field<'_>, entrants: &[Point], refused: &[Point]) -> Option<Point> {
    let today = &search.problem.today;
    let repeats = |point: &Point, other: &Point| {
        izip!(point, other, today).all(|(own, other, today)| own == other || other == today)
    };
    search.ranked().into_iter().find(|point| {
        search.judgement(point).gap() < search.judgement(today).gap()
            && !entrants.contains(point)
            && !refused.iter().any(|other| repeats(point, other))
    })
}

/// Today's setting, the `best`, and those of the search that the ranking may prefer to it.
fn rivals(
    search: &Field<'_>,
    finalists: &[Point],
    best: &Point,
    (has_goals, goals): (bool, usize),
) -> Vec<Point> {
    let is_tie = |point: &&Point| {
        !has_goals
            || search
                .differences(point, best)
                .iter()
                .all(|goal| goal.verdict == Standing::Tie)
    };
    let mut others = search.ranked();
    others.retain(|point| {
        point != best
            && search.is_candidate(point)
            && search.judgement(point).holds() >= search.judgement(best).holds()
    });
    let favourite = (!others.is_empty()).then(|| &others[search.rank(&others, goals).groups[0][0]]);
    let (tested, untested): (Vec<_>, Vec<_>) = others
        .iter()
        .filter(is_tie)
        .partition(|point| finalists.contains(point));
    let holding = untested.into_iter().filter(|point| search.holds(point));
    let nearest = holding.ordered_by_cached_key(|point| search.problem.distance(point).to_bits());
    chain!(
        [&search.problem.today, best],
        favourite,
        tested,
        nearest.take(NEAREST)
    )
    .unique()
    .cloned()
    .collect()
}

/// Ranks the entrants that are surest to meet the SLOs, which here include the default limits and the longer runs.
fn rank(field: &Field<'_>, entrants: &[Point], goals: usize) -> (Vec<Point>, Rationale<Point>) {
    let surest = entrants
        .iter()
        .cloned()
        .max_set_by_key(|point| sureness(field, point));
    let ranks = field.rank(&surest, goals);
    let mut decision = ranks.decision.map(|at| surest[*at].clone());
    decision.lead = decision.lead.or_else(|| {
        let over = entrants
            .iter()
            .find(|point| !surest.contains(point))?
            .clone();
        Some(Lead {
            over,
            criterion: Criterion::Slos,
            probable: None,
            difference: Estimate::default(),
            evidence: None,
        })
    });
    (
        ranks
            .groups
            .iter()
            .flatten()
            .map(|at| surest[*at].clone())
            .collect(),
        decision,
    )
}

/// What is left to test when no finalist surely meets the SLOs: the settings beside a descent that did so in the search,
/// and if the `best` misses them, all that held there.
fn overlooked(search: &Field<'_>, fresh: &Field<'_>, best: &Point) -> Vec<Point> {
    let mut left = search.select(Judgement::holds);
    left.retain(|point| !fresh.found.contains_key(point));
    if fresh.judgement(best).holds() {
        left.retain(|point| !search.is_candidate(point) && search.judgement(point).is_met());
    }
    left
}

/// Gives the leading settings all their replications, and returns them.
fn race(field: &mut Field<'_>) -> Result<Vec<Point>, StudyError> {
    let count = field.problem.replications;
    for _ in 0..ROUNDS {
        let leading = finalists(field, |point| field.is_candidate(point));
        field.measure(&leading, count)?;
    }
    Ok(finalists(field, |point| {
        field.is_candidate(point) && field.replications(point) >= count
    }))
}

/// The best wanted settings that hold, that may hold, and that surely do; or else those that miss least.
fn finalists(field: &Field<'_>, is_wanted: impl Fn(&Point) -> bool) -> Vec<Point> {
    let leading = |is_kind: fn(&Judgement) -> bool, count: usize| {
        let (mut rest, mut taken) = (field.select(is_kind), Vec::new());
        rest.retain(&is_wanted);
        while taken.len() < count && !rest.is_empty() {
            taken.extend(field.unbeaten(&rest));
            rest.retain(|point| !taken.contains(point));
        }
        taken
    };
    let mut all = leading(Judgement::holds, FINALISTS);
    if all.is_empty() {
        all.extend(field.ranked().into_iter().filter(&is_wanted).take(DOUBTFUL));
    }
    let may_hold = |it: &Judgement| it.verdict != Verdict::Missed && it.margin() > -1.0;
    all.extend(leading(may_hold, DOUBTFUL));
    all.extend(leading(Judgement::is_met, 1));
    all.order_by(|a, b| field.order(a, b).then(a.cmp(b)));
    all.dedup();
    all
}

/// The best of these settings, or else the nearest of all; and their front.
fn choose(field: &Field<'_>, among: &[Point]) -> (Point, Vec<Point>) {
    let mut front = field.unbeaten(among);
    let nearest = front.first().cloned();
    let nearest = nearest.unwrap_or_else(|| field.ranked().swap_remove(0));
    front.retain(|point| field.holds(point));
    (compromise(field, &front).unwrap_or(nearest), front)
}

/// The setting of a front that is nearest to the best of all goals, each as a share of its range there.
fn compromise(field: &Field<'_>, front: &[Point]) -> Option<Point> {
    let losses = |point: &Point| &field.found[point].losses;
    let ends = losses(front.first()?).iter().zip(losses(front.last()?));
    let distance = |point: &Point| {
        let both = ends.clone().zip(losses(point));
        let shares = both.map(|((a, b), own)| (own - a.min(*b)) / (a - b).abs());
        shares.map(|share| share * share).sum::<f64>()
    };
    let nearest = front
        .iter()
        .min_by(|a, b| distance(a).total_cmp(&distance(b)));
    nearest.cloned()
}

/// Whether more replications may still show that a setting meets the objectives, or that it does not.
fn is_open(field: &Field<'_>, point: &Point) -> bool {
    let (judgement, count) = (field.judgement(point), field.replications(point));
    let first = field.problem.replications;
    match judgement.verdict {
        Verdict::Met => judgement.margin() < NARROW && count < 4 * first,
        Verdict::Unclear => judgement.holds() || count < 2 * first,
        Verdict::Missed => false,
    }
}

/// Doubles the replications of these settings until none is open.
pub(super) fn decide(field: &mut Field<'_>, points: &[Point]) -> Result<(), StudyError> {
    let most = field.problem.plan.max_replications;
    let (mut open, mut count) = (points.to_vec(), field.problem.replications);
    while !open.is_empty() {
        field.measure(&open, count)?;
        open.retain(|it| count < most && field.found.contains_key(it) && is_open(field, it));
        count = (2 * count).min(most);
    }
    Ok(())
}

/// Adds replications until the differences are known to half their size.
fn compare(field: &mut Field<'_>, best: &Point, today: &Point) -> Result<(), StudyError> {
    let both = [best.clone(), today.clone()];
    decide(field, &both)?;
    let first = field.replications(best).max(field.replications(today));
    until_precise(first, field.problem.plan.max_replications, |count| {
        field.measure(&both, count)?;
        let widths = field.differences(best, today).into_iter().filter_map(|it| {
            let (now, wanted) = (it.estimate.half_width()?, it.estimate.mean?.abs() / 2.0);
            Some(HalfWidth { now, wanted })
        });
        Ok(widths.collect())
    })?;
    decide(field, &both)?;
    field.prolong(&both)
}

/// Rises with how sure it is that a setting meets all objectives, then those that count.
fn sureness(field: &Field<'_>, point: &Point) -> (bool, bool, bool) {
    let judgement = field.judgement(point);
    (field.holds(point), judgement.holds(), judgement.is_met())
}

/// Whether a setting is better in a goal, and worse in none.
pub(super) fn beats(field: &Field<'_>, own: &Point, other: &Point) -> bool {
    let all = field.differences(own, other);
    let has = |verdict| all.iter().any(|it| it.verdict == verdict);
    has(Standing::Better) && !has(Standing::Worse)
}
