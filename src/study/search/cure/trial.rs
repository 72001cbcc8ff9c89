//! Confirms a change on the whole run with fresh seeds: whether it meets the SLOs, and what else it does.

use super::Id;
use super::change::{Change, Standing};
use super::common_cases::{CommonCases, harder_fault, slower};
use super::ladder::HELPS;
use super::price::{self, Hardware};
use super::screen::Screen;
use super::search::Found;
use super::trade_offs::{self, SERIOUS, Scaling, TradeOff, stops_a_release};
use crate::StudyError;
use crate::measure::explain::{Cure, CuredFigure, Price};
use crate::measure::key::Figure;
use crate::measure::metrics::Unit;
use crate::measure::objectives::{Judged, Judgement, Objective, Verdict};
use crate::measure::wanted::Wanted;
use crate::search::advice::{Advice, ModelFile};
use crate::search::assumptions::try_ends;
use crate::trials::baseline::{Cascade, KnownWarnings};
use crate::trials::bench::Bench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::incident::{EVENTS_OF_ASSUMPTIONS, RunCost};
use crate::trials::outcome::Outcome;
use crate::trials::regression::{Rules, Worse, regressions};
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::{Loaded, Set};
use stats::Summary;

/// If fresh seeds need more than those of the search, so many larger amounts are tried.
const MAX_CLIMBS: usize = 3;
/// With this margin, or in a long run, a larger amount is not worth the certainty that it may bring.
const AMPLE_MARGIN: f64 = 0.5;
/// A metric that still misses its SLO has changed if that is so sure.
const CONFIDENCE: f64 = 0.95;

/// A change that has helped on fresh seeds.
pub(super) struct Fix {
    pub(super) change: Change,
    pub(super) cure: Cure,
    /// In instances or nodes of today's sizes.
    pub(super) hardware: f64,
    pub(super) burden: f64,
}

impl Fix {
    pub(super) fn is_policy(&self) -> bool {
        self.hardware == 0.0 && self.change.is_policy()
    }
}

/// Why a change that seemed to help is not shown.
pub(super) type Dropped = &'static str;
pub(super) const WARNED_OF: Dropped = "`check` has a new warning";

/// Today's model on fresh seeds, to hold changes against.
pub(super) struct Trial<'a> {
    /// It ends runs that explode.
    pub(super) bench: &'a Bench<'a>,
    pub(super) loaded: &'a Loaded,
    pub(super) file: ModelFile<'a>,
    pub(super) today: Outcome<'a>,
    pub(super) warnings: KnownWarnings,
    pub(super) cost: RunCost,
}

/// The whole runs of a change.
struct Tested<'a> {
    change: Change,
    outcome: Outcome<'a>,
    /// Why it may only put the failure off.
    fails_later: Option<String>,
}

impl Tested<'_> {
    fn holds(&self) -> bool {
        self.outcome.judgement.holds() && self.fails_later.is_none()
    }

    fn is_sure(&self) -> bool {
        self.holds() && is_sure(&self.outcome.judgement)
    }
}

fn is_sure(judgement: &Judgement) -> bool {
    judgement.only(|judged| !judged.is_idle()).is_met()
}

impl<'a> Trial<'a> {
    /// The change at its first amount that meets the SLOs on fresh seeds, or else at the one that comes closest.
    pub(super) fn confirm(
        &self,
        found: &Found,
        screen: &Screen<'_>,
        cases: &mut CommonCases<'_>,
    ) -> Result<Result<Fix, Dropped>, StudyError> {
        let Some(tested) = self.best_amount(found)? else {
            return Ok(Err("the runs have far more events than today's"));
        };
        let (change, variant) = (&tested.change, &tested.outcome.variant);
        if let Some(why) = self.objection(&tested) {
            return Ok(Err(why));
        }
        let hardware = Hardware::between(self.loaded, &variant.model, &change.sharing_cores());
        let mut trade_offs = trade_offs::measured(&self.today.variant, variant);
        trade_offs.extend(trade_offs::unseen(self.loaded, change, &variant.model));
        // To save runs, a change that only adds hardware is not tested under the common faults.
        if !(hardware.size > 0.0 && change.levers().all(|lever| lever.is_resource)) {
            let places = Vec::from_iter(change.levers().flat_map(|lever| lever.places.clone()));
            match cases.worst(&change.sets(), &places)? {
                Some(worse)
                    if worse.fault.is_none()
                        && (change.standing() != Standing::Mitigation
                            || worse.regression.kind == Worse::MissedSlo) =>
                {
                    return Ok(Err("users lose more than today even without a fault"));
                }
                worse => trade_offs.extend(worse.map(|worse| TradeOff {
                    burden: SERIOUS / 2.0,
                    words: worse.to_string(),
                })),
            }
        }
        trade_offs.sort_by(|a, b| b.burden.total_cmp(&a.burden));
        let cure = self.describe(&tested, hardware.price, screen)?;
        let doubt = SERIOUS / 2.0 * (f64::from(!cure.is_sure) + f64::from(cure.fails_if.is_some()));
        let measured: f64 = trade_offs.iter().map(|trade_off| trade_off.burden).sum();
        let burden = found.irrelevance
            + price::of_hardware(hardware.size)
            + price::of_change(change)
            + measured
            + doubt;
        let drawbacks = itertools::chain!(
            tested.fails_later.clone(),
            trade_offs.into_iter().map(|trade_off| trade_off.words),
            change.caveat_words()
        );
        let cure = Cure {
            drawbacks: drawbacks.collect(),
            ..cure
        };
        Ok(Ok(Fix {
            change: tested.change,
            cure,
            hardware: hardware.size,
            burden,
        }))
    }

    /// Why the whole runs of a change rule it out.
    fn objection(
        &self,
        Tested {
            change, outcome, ..
        }: &Tested<'_>,
    ) -> Option<Dropped> {
        let (variant, judgement) = (&outcome.variant, &outcome.judgement);
        let pairs = || self.today.judgement.beside(judgement);
        let has_stated_miss = pairs().any(|(before, _)| !before.is_implied && before.margin < 0.0);
        let is_closer = pairs().any(|(before, after)| {
            before.is_implied != has_stated_miss
                && before.margin < after.margin.min(0.0)
                && !self.is_unchanged(variant, after)
        });
        // Only requests that succeed have a latency, so one that was met while many failed says little.
        let is_broken = pairs().any(|(before, after)| {
            let Objective { workload, unit, .. } = &before.one.objective;
            let was_down = pairs().any(|(own, _)| {
                own.margin < 0.0
                    && own.one.objective.is_least()
                    && own.one.objective.workload == *workload
            });
            let is_worse = after.margin < before.margin && !self.is_unchanged(variant, after);
            (before.one.verdict != Verdict::Missed || is_worse)
                && after.one.verdict == Verdict::Missed
                && !(was_down && *unit == Unit::Milliseconds)
        });
        let cuts_starts = (change.levers()).any(|lever| matches!(&lever.id, Id::Raise(key) | Id::Lower(key) if key == "startup.timeout"));
        // A workload that matters less may be shed, and an SLO for lost messages says how many may go.
        let drops_work = regressions(&self.today.variant, variant, Rules::AS_WRITTEN)
            .iter()
            .any(|worse| match worse.kind {
                Worse::LostMessages => variant.model.slo.losses.messages.is_empty(),
                kind => matches!(
                    kind,
                    Worse::WrongOrders | Worse::UnfinishedRequests | Worse::UnhandledMessages
                ),
            });
        // If no user is told of a call that is left out, it is work that silently stays undone.
        let [old, new] = [&self.today.variant, variant].map(|runs| runs.share(Figure::Degraded));
        let drops_work = drops_work || change.hides() && new <= old;
        if !judgement.holds()
            && (judgement.harm() > HELPS * self.today.judgement.harm() || is_broken || !is_closer)
        {
            Some("no stated SLO comes closer on fresh seeds, or another one gets worse")
        } else if cuts_starts && stops_a_release(&self.today.variant, variant) {
            Some("a release cannot finish")
        } else {
            drops_work.then_some("more work is lost or left undone")
        }
    }

    fn best_amount(&self, found: &Found) -> Result<Option<Tested<'a>>, StudyError> {
        let amounts = std::iter::successors(Some(found.change.clone()), Change::stronger);
        let mut best = None::<Tested<'_>>;
        for change in amounts.take(1 + if found.holds() { MAX_CLIMBS } else { 0 }) {
            let Some(tested) = self.test(change, found.holds())? else {
                break;
            };
            let is_better = |best: &Tested<'_>| {
                (tested.holds(), tested.is_sure()) > (best.holds(), best.is_sure())
                    || tested.outcome.judgement.harm() < HELPS * best.outcome.judgement.harm()
            };
            let is_costly = !self.cost.is_cheap();
            let is_last = tested.is_sure()
                || tested.holds()
                    && (is_costly || tested.outcome.judgement.margin() >= AMPLE_MARGIN);
            if !best.as_ref().is_none_or(is_better) {
                break;
            }
            best = Some(tested);
            if is_last {
                break;
            }
        }
        Ok(best)
    }

    /// `None` if the model is not valid with it, `check` has a new warning, or a run is cut short. A change that `is_enough` on the screen gets more seeds.
    fn test(&self, change: Change, is_enough: bool) -> Result<Option<Tested<'a>>, StudyError> {
        let changed = self.bench.loaded(&change.sets());
        let is_clean = changed.is_none_or(|changed| self.warnings.added_in(&changed).is_none());
        if !is_clean {
            return Ok(None);
        }
        let mut effort = Effort::CONFIRM_FIX.at_cost(self.cost.0);
        if !is_enough {
            effort = effort.starting_with(
                self.today
                    .replications()
                    .min(effort.replications(self.cost.0).0),
            );
        }
        let bench = self.bench.measuring(Wanted::RESOURCES.with_cascade(true));
        let outcome = bench.test(&change.sets(), &Conditions::default(), effort)?;
        let Some(outcome) = outcome.filter(|outcome| outcome.variant.is_finished()) else {
            return Ok(None);
        };
        let fails_later = self
            .cost
            .test_longer(self.bench, &outcome)?
            .and_then(|long| {
                // The limits of the baseline only fit a run of the model's own length.
                let judgement = long.judgement.only(|judged| !judged.is_limit());
                let worst = judgement
                    .shown()
                    .into_iter()
                    .next()
                    .filter(|_| !judgement.holds())?;
                let how = if worst.verdict == Verdict::Missed {
                    "is missed"
                } else {
                    "is in doubt"
                };
                Some(format!(
                    "it may only put the failure off: `{}` {how} in a run of {}",
                    worst.objective.metric(),
                    long.variant.model.run.duration
                ))
            });
        Ok(Some(Tested {
            change,
            outcome,
            fails_later,
        }))
    }

    fn describe(
        &self,
        tested: &Tested<'_>,
        mut price: Price,
        screen: &Screen<'_>,
    ) -> Result<Cure, StudyError> {
        let (change, fails_later) = (&tested.change, &tested.fails_later);
        let (variant, judgement) = (&tested.outcome.variant, &tested.outcome.judgement);
        let slowed = [change.sets_without_luck(), vec![slower(self.loaded)]].concat();
        let slowed = tested
            .holds()
            .then(|| screen.test(&slowed, Effort::SPOT_CHECK))
            .transpose()?
            .flatten();
        let slowed = slowed.map(|outcome| outcome.judgement);
        let figure = |(before, after): (&Judged, &Judged)| {
            (before.is_shown() || after.is_shown()).then(|| CuredFigure {
                objective: after.one.objective.clone(),
                before: before.one.value,
                after: after.one.value,
                was: before.one.verdict,
                verdict: after.one.verdict,
                is_implied: before.is_implied,
                is_unchanged: before.margin < 0.0 && self.is_unchanged(variant, after),
            })
        };
        let Scaling { instances, nodes } = Scaling::between(&self.today.variant, variant);
        if instances > 0.0 || nodes.round() as u32 > price.nodes {
            price.instances += instances.round().max(instances.min(1.0).ceil()) as u32;
            (price.nodes, price.cost) = (price.nodes.max(nodes.round() as u32), None);
        }
        let [before, after] = [&self.today.variant, variant].map(Cascade::of);
        let ends_cascade = before.exists() && !after.exists();
        let has_slos = judgement.each.iter().any(|judged| !judged.is_implied);
        let keeps_its_promise = |harder: &Variant<'_>| {
            if tested.holds() {
                self.bench
                    .judge(harder)
                    .only(|judged| !(has_slos && judged.is_limit()))
                    .holds()
            } else {
                Cascade::of(harder).recovery_s.is_some()
            }
        };
        let has_promise = tested.holds() || before.outlasts() && after.recovery_s.is_some();
        let fails_if = (has_promise && change.standing() == Standing::Sound)
            .then(|| harder_fault(self.bench, &change.sets(), keeps_its_promise));
        Ok(Cure {
            ends_cascade,
            recovery_s: after.recovery_s.filter(|_| before.outlasts()),
            fails_if: fails_if.transpose()?.flatten().map(str::to_owned),
            change: change.words(),
            ids: change
                .levers()
                .map(|lever| lever.id.to_string())
                .unique()
                .collect(),
            effort: change.effort(),
            advice: Advice::new(self.file, &change.folded(self.bench), |_| true),
            holds: tested.holds(),
            is_brief: fails_later.is_some(),
            is_sure: tested.is_sure(),
            holds_slower: slowed.as_ref().is_some_and(is_sure),
            fails_slower: slowed.is_some_and(|judgement| judgement.verdict == Verdict::Missed),
            hides: change.hides(),
            figures: self
                .today
                .judgement
                .beside(judgement)
                .filter_map(figure)
                .collect(),
            replications: variant.runs.len() as u32,
            price,
            ..Cure::default()
        })
    }

    /// Whether an SLO that a changed model still misses differs from today's by no more than chance. A change of steps gives
    /// later ones other draws.
    fn is_unchanged(&self, changed: &Variant<'_>, after: &Judged) -> bool {
        let key = after.one.objective.key();
        let pairs = self
            .today
            .variant
            .values(key)
            .into_iter()
            .zip(changed.values(key));
        let differences: Option<Summary> = pairs.map(|(old, new)| Some(new? - old?)).collect();
        after.margin < 0.0
            && differences.is_some_and(|all| all.mean().map(f64::abs) <= all.half_width(CONFIDENCE))
    }

    /// The assumed values with which a change misses the SLOs in the short run, and a warning if some were not tried.
    pub(super) fn not_if(
        &self,
        change: &Change,
        screen: &Screen<'_>,
        as_assumed: bool,
    ) -> Result<(Vec<String>, Option<String>), StudyError> {
        let (sets, mut found) = (change.sets(), Vec::new());
        let all = self.loaded.sources.assumptions().iter();
        let open = Vec::from_iter(
            all.filter(|assumption| sets.iter().all(|set| set.path != assumption.path())),
        );
        let warning = try_ends(
            self.bench,
            &open,
            (!as_assumed).then_some(EVENTS_OF_ASSUMPTIONS),
            |end| {
                if screen
                    .outcome(&[&end.sets(), &sets[..]].concat())?
                    .is_some_and(|outcome| outcome.harm > 0.0)
                {
                    found.push(Set::new(end.path(), end.value).to_string());
                }
                Ok(())
            },
        )?;
        Ok((found, warning))
    }
}
