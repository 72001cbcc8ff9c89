//! Confirms a change on the whole run with fresh seeds: whether it meets the SLOs, and what else it does.

use super::change::{Caveat, Change, Id, Lever, Standing};
use super::choose::Finalist;
use super::fixer::Fixer;
use super::found::Found;
use super::ladder::HELPS;
use super::price::Hardware;
use super::screen::Screen;
use super::trade_offs::{self, Scaling};
use crate::advice::advise;
use crate::advice::{Advice, Fix, ModelFile};
use crate::assumptions::{left_open, try_ends};
use diagnosis::content::fix_table::{FixRow, Stress};
use diagnosis::{Cure, CuredFigure};
use itertools::{Itertools, chain};
use measure::key::Figure;
use measure::objectives::compliance::at_stake;
use measure::objectives::{Judged, Verdict};
use model::{Loaded, Set};
use record::error::StudyError;
use stats::Summary;
use trials::baseline::{Cascade, KnownWarnings, TOLERANCE};
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::incident::{EVENTS_OF_ASSUMPTIONS, RunCost};
use trials::outcome::Outcome;
use trials::stress::{EXPLODES, Row, lasting_harm, of_slos, slower};
use trials::variant::Variant;

/// If fresh seeds need more than those of the search, so many larger amounts are tried.
const MAX_CLIMBS: usize = 3;
/// A change that misses an SLO on average gets up to so many runs to show that clearly.
const RUNS_FOR_A_MISS: u32 = 4;
/// With this margin, or in a long run, a larger amount is not worth the certainty that it may bring.
const AMPLE_MARGIN: f64 = 0.5;
/// A change that is not enough must leave less than this share of the gap to an SLO.
const MAX_GAP_LEFT: f64 = 0.75;
/// A metric that still misses its SLO has changed if that is so sure.
const CONFIDENCE: f64 = 0.95;

/// What `explain` knows of a fix beside its runs.
#[derive(Default)]
pub(super) struct Confirmed {
    pub(super) cure: Cure,
    /// How far it is from the root cause.
    pub(super) irrelevance: f64,
    /// Why it may only put the failure off.
    fails_later: Option<String>,
    /// The position of the SLO at stake among the figures of `cure`.
    stake: Option<usize>,
}

/// A change that has helped on fresh seeds.
pub(super) type Entry<'a> = Finalist<'a, Confirmed>;

impl Entry<'_> {
    pub(super) fn cure(&self) -> &Cure {
        &self.known.cure
    }

    /// Whether it is sound, and meets the SLOs without hiding failures.
    pub(super) fn is_enough(&self) -> bool {
        self.cure().holds && !self.cure().hides && self.change.standing() == Standing::Sound
    }

    /// Whether it needs neither hardware nor code.
    pub(super) fn is_free(&self) -> bool {
        self.hardware == 0.0 && self.change.levers().all(Lever::is_plain) || self.is_policy()
    }

    pub(super) fn is_policy(&self) -> bool {
        self.hardware == 0.0 && self.change.is_policy()
    }

    /// The SLO that today's model misses by most.
    pub(super) fn stake(&self) -> Option<&CuredFigure> {
        self.cure().figures.get(self.known.stake?)
    }

    /// Whether it closes a good part of the gap to that SLO.
    pub(super) fn helps(&self) -> bool {
        let left = self.stake().and_then(CuredFigure::gap_left);
        left.is_some_and(|share| share < MAX_GAP_LEFT)
    }

    /// Whether the user has named it.
    pub(super) fn is_given(&self) -> bool {
        self.cure().row.name.is_some()
    }
}

/// Today's model on fresh seeds, to hold changes against.
pub(super) struct Trial<'a> {
    /// It ends runs that explode.
    pub(super) bench: Bench<'a>,
    pub(super) loaded: &'a Loaded,
    pub(super) file: ModelFile<'a>,
    pub(super) fixer: Fixer<'a>,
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
        self.holds() && of_slos(&self.outcome).is_met()
    }
}

impl<'a> Trial<'a> {
    pub(super) fn today(&self) -> &Outcome<'a> {
        self.fixer.stress.today.as_written()
    }

    /// Puts a change to the one test, at an amount with room to spare. Hardware costs money, so it gets only what the SLOs need.
    pub(super) fn confirm(
        &self,
        found: &Found,
        screen: &Screen<'_>,
    ) -> Result<Result<Entry<'a>, String>, StudyError> {
        let mut start = found.change.clone();
        if found.holds() && found.hardware == 0.0 && start.levers().all(Lever::may_have_room) {
            start = screen.with_room(start, |larger| {
                self.is_clean(larger)
                    && trade_offs::unseen(self.loaded, larger, &self.loaded.model).is_empty()
            })?;
        }
        let has_room = start.sets() != found.change.sets();
        match self.confirm_from(start, found)? {
            Err(_) if has_room => self.confirm_from(found.change.clone(), found),
            tested => Ok(tested),
        }
    }

    fn confirm_from(
        &self,
        start: Change,
        found: &Found,
    ) -> Result<Result<Entry<'a>, String>, StudyError> {
        let Some(tested) = self.best_amount(start, found.holds())? else {
            return Ok(Err(EXPLODES.to_owned()));
        };
        if let Some(why) = self.objection(&tested) {
            return Ok(Err(why));
        }
        let mut entry = self.enter(tested, found.irrelevance)?;
        Ok(entry.row.objection.take().map_or(Ok(entry), Err))
    }

    /// Puts a change of the user to the same test. One that fails it still gets its record, with the reason.
    pub(super) fn examine(
        &self,
        name: &str,
        sets: &[Set],
    ) -> Result<Result<Entry<'a>, Box<Cure>>, StudyError> {
        let change = Change::given(format!("`{name}`"), sets.to_vec(), None);
        let mut cure = Cure {
            fix: change.fix(Advice::default()),
            ..Cure::default()
        };
        let mut objection = Some(EXPLODES.to_owned());
        if let Some(tested) = self.test(change, true)? {
            let own = self.objection(&tested);
            let mut entry = self.enter(tested, 0.0)?;
            entry.known.cure.row.name = Some(name.to_owned());
            objection = own.or(entry.row.objection.take());
            if objection.is_none() {
                return Ok(Ok(entry));
            }
            cure = entry.known.cure;
        }
        (cure.row.name, cure.row.objection) = (Some(name.to_owned()), objection);
        Ok(Err(Box::new(cure)))
    }

    fn enter(&self, tested: Tested<'a>, irrelevance: f64) -> Result<Entry<'a>, StudyError> {
        let Tested {
            change,
            outcome,
            fails_later,
        } = tested;
        let row = if change.standing() == Standing::Mitigation {
            // It gives up work by design, so only lasting harm rules it out.
            Row {
                objection: lasting_harm(&self.today().variant, &outcome.variant),
                daily_price: None,
                cells: vec![(Stress::AsWritten, outcome)],
            }
        } else {
            self.fixer
                .stress
                .row(&change.sets_without_luck(), Some(outcome))?
        };
        let known = Confirmed {
            irrelevance,
            fails_later,
            ..Confirmed::default()
        };
        let mut entry = self.fixer.finalist(change, known, row);
        self.describe(&mut entry);
        Ok(entry)
    }

    /// Why a change does not clearly help in the incident as it is written, or only seems to.
    fn objection(&self, tested: &Tested<'_>) -> Option<String> {
        let (change, outcome) = (&tested.change, &tested.outcome);
        let (today, variant) = (self.today(), &outcome.variant);
        let [old, new] = [today, outcome].map(of_slos);
        let has_stated_miss = old
            .each
            .iter()
            .any(|slo| !slo.is_implied && slo.margin < 0.0);
        let is_closer = old.beside(&new).any(|(before, after)| {
            before.is_implied != has_stated_miss
                && before.margin < 0.0
                && after.margin > MAX_GAP_LEFT * before.margin
                && !self.is_unchanged(variant, after)
        });
        if !is_closer && !new.holds() {
            return Some("it brings no SLO clearly closer".to_owned());
        }
        if new.harm() >= old.harm() {
            return Some("it breaks another SLO".to_owned());
        }
        let postponed = trade_offs::postponed(self.loaded, change, &today.variant, variant);
        (tested.fails_later.clone().or(postponed)).or_else(|| change.skips_a_write())
    }

    /// Whether `check` has no new warning with it.
    fn is_clean(&self, change: &Change) -> bool {
        self.bench
            .loaded(&change.sets())
            .is_some_and(|changed| self.warnings.added_in(&changed).is_none())
    }

    /// The first amount that meets the SLOs on fresh seeds, or else the one that comes closest.
    fn best_amount(
        &self,
        start: Change,
        is_enough: bool,
    ) -> Result<Option<Tested<'a>>, StudyError> {
        let amounts = std::iter::successors(Some(start), Change::stronger);
        let mut best = None::<Tested<'_>>;
        let amounts = amounts.take(1 + if is_enough { MAX_CLIMBS } else { 0 });
        for change in amounts.take_while(|change| self.is_clean(change)) {
            let Some(tested) = self.test(change, is_enough)? else {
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

    /// `None` if the model is not valid with it, or a run is cut short. A change that `is_enough` on the screen gets more seeds.
    fn test(&self, change: Change, is_enough: bool) -> Result<Option<Tested<'a>>, StudyError> {
        let mut effort = Effort::CONFIRM_FIX.at_cost(self.cost.0);
        if !is_enough || !self.cost.is_cheap() {
            effort = effort.starting_with(self.cost.least_for_a_verdict());
        }
        let outcome =
            self.bench
                .test(&change.sets_without_luck(), &Conditions::default(), effort)?;
        let Some(mut outcome) = outcome.filter(|outcome| outcome.variant.is_finished()) else {
            return Ok(None);
        };
        // Two runs leave even a wide miss in doubt.
        if !outcome.judgement.holds() {
            self.bench.settle_misses(&mut outcome, RUNS_FOR_A_MISS)?;
        }
        let fails_later = self
            .cost
            .test_longer(&self.bench, &outcome)?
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

    /// Brings the record of a fix up to date with its runs.
    pub(super) fn describe(
        &self,
        Finalist {
            change,
            known: fix,
            row,
            price: elsewhere,
            inputs,
            ..
        }: &mut Entry<'_>,
    ) {
        let (today, outcome) = (self.today(), row.as_written());
        let (variant, judgement) = (&outcome.variant, of_slos(outcome));
        let figures = today
            .judgement
            .beside(&judgement)
            .filter(|(before, after)| before.is_shown() || after.is_shown());
        let figures = figures.map(|(before, after)| CuredFigure {
            objective: after.one.objective.clone(),
            before: before.one.value,
            after: after.one.value,
            was: before.one.verdict,
            verdict: after.one.verdict,
            is_implied: before.is_implied,
            is_unchanged: before.margin < 0.0 && self.is_unchanged(variant, after),
        });
        let mut price = Hardware::between(self.loaded, &variant.model).price;
        let Scaling { instances, nodes } = Scaling::between(&today.variant, variant);
        if instances > 0.0 || nodes.round() as u32 > price.nodes {
            // Any share of a further instance is shown as a price.
            price.instances += (instances.round() as u32).max((instances > 0.0).into());
            (price.nodes, price.cost) = (price.nodes.max(nodes.round() as u32), None);
        }
        let [before, after] = [&today.variant, variant].map(Cascade::of);
        let recovery_s = after.recovery_s.filter(|_| before.outlasts());
        let holds = judgement.holds() && fix.fails_later.is_none();
        let fails_if = row.fails_if(|harder| {
            if holds {
                of_slos(harder).holds()
            } else {
                recovery_s.is_none() || Cascade::of(&harder.variant).recovery_s.is_some()
            }
        });
        // Only a change of the user gets here with a new warning.
        let changed = self.bench.loaded(&change.sets());
        let warning = changed.and_then(|changed| self.warnings.added_in(&changed));
        let drawbacks = chain!(
            elsewhere.iter().map(|price| price.words.clone()),
            fix.fails_later.clone(),
            trade_offs::measured(&today.variant, variant),
            row.daily_price.clone(),
            trade_offs::unseen(self.loaded, change, &variant.model),
            warning.map(|warning| format!("`check` warns: {warning}")),
            // The share of degraded responses is measured above.
            change
                .caveats()
                .filter(|caveat| *caveat != Caveat::Hides)
                .map(|caveat| caveat.to_string())
        );
        let degraded =
            [&today.variant, variant].map(|runs| runs.share(Figure::Degraded).unwrap_or(0.0));
        let is_given = change.levers().any(|lever| lever.id == Id::Given);
        fix.cure = Cure {
            fix: Fix {
                drawbacks: drawbacks.collect(),
                ..change.fix(advise(self.file, &change.folded(&self.bench), |_| true))
            },
            ids: change
                .levers()
                .map(|lever| lever.id.to_string())
                .unique()
                .collect(),
            effort: change.effort(),
            holds,
            is_brief: fix.fails_later.is_some(),
            is_sure: holds && judgement.is_met(),
            fails_if: fails_if.map(str::to_owned),
            ends_cascade: before.exists() && !after.exists(),
            recovery_s,
            hides: change.hides() || is_given && degraded[1] > degraded[0] + TOLERANCE,
            figures: figures.collect(),
            row: FixRow {
                results: self.fixer.stress.results(row),
                inputs: inputs.clone(),
                ..std::mem::take(&mut fix.cure.row)
            },
            replications: outcome.replications(),
            price,
            ..Cure::default()
        };
        let today = self.fixer.stress.results(&self.fixer.stress.today);
        let stake = at_stake(&today[0].slos).map(|slo| &slo.objective);
        fix.stake = (fix.cure.figures.iter()).position(|it| Some(&it.objective) == stake);
    }

    /// Whether an SLO that a changed model still misses differs from today's by no more than chance. A change of steps gives
    /// later ones other draws.
    fn is_unchanged(&self, changed: &Variant<'_>, after: &Judged) -> bool {
        let key = after.one.objective.key();
        let pairs = self
            .today()
            .variant
            .values(key)
            .into_iter()
            .zip(changed.values(key));
        let differences: Option<Summary> = pairs.map(|(old, new)| Some(new? - old?)).collect();
        after.margin < 0.0
            && differences.is_some_and(|all| all.mean().map(f64::abs) <= all.half_width(CONFIDENCE))
    }

    /// Adds whether a fix is enough in the short run with slower work, and with other assumed values. Returns a warning if some
    /// of those were not tried.
    pub(super) fn vary_inputs(
        &self,
        Entry {
            change,
            known: Confirmed { cure, .. },
            ..
        }: &mut Entry<'_>,
        screen: &Screen<'_>,
        as_assumed: bool,
    ) -> Result<Option<String>, StudyError> {
        let sets = change.sets();
        let slowed = [change.sets_without_luck(), vec![slower(self.loaded)]].concat();
        let effort = Effort::exactly(self.cost.least_for_a_verdict());
        if let Some(judgement) = screen.test(&slowed, effort)?.as_ref().map(of_slos) {
            (cure.holds_slower, cure.fails_slower) =
                (judgement.is_met(), judgement.verdict == Verdict::Missed);
        }
        let changed = self.bench.model(&sets);
        let is_chosen = |path: &str| sets.iter().any(|set| set.path == path);
        let open = left_open(self.loaded, changed.as_ref(), is_chosen);
        try_ends(
            &self.bench,
            &open,
            (!as_assumed).then_some(EVENTS_OF_ASSUMPTIONS),
            |end| {
                if screen
                    .outcome(&[&end.sets(), &sets[..]].concat())?
                    .is_some_and(|outcome| outcome.harm > 0.0)
                {
                    cure.not_if
                        .push(Set::new(end.path(), end.value).to_string());
                }
                Ok(())
            },
        )
    }
}
