//! The table of consequences: what each setting does, and the price and the verdict that follow from that.

use super::Verdict;
use super::keywords;
use super::unit::Unit;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

keywords! {
    /// What a row is about. In a price, the earlier kinds are named first.
    Subject {
        /// Lasting harm, such as lost writes.
        Harm = "harm",
        /// An SLO.
        Slo = "slo",
        /// A metric or a goal that the user has named.
        Named = "named",
        /// The highest rate of calls that reach a service.
        Load = "load",
        /// Instances, cores and nodes, or their price.
        Cost = "cost",
        /// Degraded responses without an SLO.
        Degraded = "degraded",
        /// The time to recover.
        Recovery = "recovery",
        /// The failed requests of a release, and the times to its alarm and its rollback.
        Release = "release",
        /// Lost work and latency without an SLO, and the state of transactions.
        Other = "other",
        /// The share of an error budget that all scenarios use, each as often as it happens.
        Budget = "budget",
    }
}

keywords! {
    /// What to do with the first setting.
    Choice {
        /// It ranks above the baseline, and no rival has an objection.
        Take = "take",
        /// It is the baseline, and no rival has an objection.
        Keep = "keep",
        /// It has the rank of the baseline, and no rival has an objection.
        Unclear = "unclear",
        /// It misses an SLO, does a lasting harm, or is worse in a named metric, where a rival clearly does not.
        TradeOff = "trade_off",
        /// There is only one setting, the settings face different conditions, or a run did not finish.
        None = "none",
    }
}

/// Settings by what they do.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Consequences {
    /// What to do with the first setting.
    pub choice: Choice,
    /// The best first.
    pub settings: Vec<TableColumn>,
    /// The position of the unchanged model among them.
    pub baseline: Option<usize>,
    /// The names of the scenarios, or of the combinations of conditions.
    pub scenarios: Vec<String>,
    /// Whether the model states any SLO.
    pub has_slos: bool,
    /// Whether it has more than one workload.
    pub has_several_workloads: bool,
    /// Those that have a miss, in which the settings clearly differ, or that decide the ranking.
    pub rows: Vec<Consequence>,
}

/// A setting, ranked over all scenarios.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TableColumn {
    /// Its name.
    pub name: String,
    /// 1 and the number of settings that are better.
    pub rank: u32,
}

/// One metric in one scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Consequence {
    /// The position of its scenario; null if it is about all.
    pub scenario: Option<usize>,
    /// What it is about.
    pub subject: Subject,
    /// A metric, the path of a resource, `cost`, or for an error budget the metric of its SLO.
    pub metric: String,
    /// The unit of its values.
    pub unit: Unit,
    /// The limit of its SLO.
    pub target: Option<f64>,
    /// The seconds over which that SLO is judged.
    pub period_s: Option<f64>,
    /// In the order of the settings.
    pub cells: Vec<Effect>,
}

/// What one setting does in one row.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Effect {
    /// As `run` reports it; null if it was not measured.
    pub value: Option<f64>,
    /// For a harm, and for an availability over a period: the bad cases in a run.
    pub count: Option<f64>,
    /// For a time to recover, and for an error budget: the share of the runs that recover. Below 1, a budget is a lower bound.
    pub recovered: Option<f64>,
    /// For the longest time of a transaction, whose `value` is a mean of maxima: its worst runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub worst: Option<WorstRuns>,
    /// For an availability or lost work: the runs that lose far more than the best one, if any do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collapses: Option<RunCount>,
    /// The verdict on its SLO. A harm without an SLO is missed if it occurs.
    pub verdict: Option<Verdict>,
    /// Its difference from the first setting.
    pub advantage: Option<Advantage>,
}

/// The runs that a mean would hide.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct WorstRuns {
    /// The highest value of any run.
    pub value: f64,
    /// The runs with at least half of that.
    pub runs: RunCount,
}

/// Some of the runs of a setting.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RunCount {
    /// Their number.
    pub count: usize,
    /// That of all runs.
    pub of: usize,
}

/// By how much a setting is better than the first; below 0 if it is worse.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Advantage {
    /// The mean over the pairs of runs. Where the two recover in different shares of the runs, it is of that share.
    pub mean: f64,
    /// Half of the width of its 99 % interval; null without one, and for a latency that is lower because requests fail.
    pub half_width: Option<f64>,
    /// The largest difference that does not matter.
    pub tolerance: f64,
}

/// A row in which a rival is clearly better than the first setting.
#[derive(Clone, Copy)]
pub struct PriceItem<'a> {
    /// That row.
    pub row: &'a Consequence,
    /// The position of the rival.
    pub rival: usize,
}

impl Effect {
    /// Whether some runs end before they have recovered.
    pub fn is_unrecovered(&self) -> bool {
        self.recovered.is_some_and(|share| share < 1.0)
    }

    /// Whether it is sure to miss its SLO.
    pub fn is_missed(&self) -> bool {
        self.verdict == Some(Verdict::Missed)
    }
}

impl Consequence {
    /// Whether the setting at this position is clearly better than the first.
    pub fn is_better(&self, at: usize) -> bool {
        self.is_ahead([at, 0], 1.0)
    }

    /// Whether it is clearly worse than the first.
    pub fn is_worse(&self, at: usize) -> bool {
        self.is_ahead([0, at], -1.0)
    }

    /// One of the two positions is 0, and `sign` turns the advantage of the other into that of `own`.
    fn is_ahead(&self, [own, other]: [usize; 2], sign: f64) -> bool {
        let is_clear = |it: Advantage| {
            it.half_width
                .is_some_and(|half| sign * it.mean > half.max(it.tolerance))
        };
        self.avoids_miss([own, other]) || self.cells[own.max(other)].advantage.is_some_and(is_clear)
    }

    /// Whether a setting meets an SLO that another misses, or does none of a harm of which the other does some.
    fn avoids_miss(&self, positions: [usize; 2]) -> bool {
        let [own, other] = positions.map(|at| &self.cells[at]);
        own.verdict == Some(Verdict::Met) && other.is_missed()
            || self.subject == Subject::Harm && own.value == Some(0.0) && other.value > Some(0.0)
    }

    /// Whether a setting is clearly better than the first, with the target of an SLO between them. Their verdicts may be unclear.
    fn is_better_across_target(&self, at: usize) -> bool {
        let side = |at: usize| self.cells[at].value?.partial_cmp(&self.target?);
        self.subject == Subject::Slo
            && side(0).is_some()
            && side(at) != side(0)
            && self.is_better(at)
    }

    /// Whether the setting at this position keeps the first from being advised.
    fn has_objection(&self, at: usize) -> bool {
        let is_allowed = self.cells[0].verdict == Some(Verdict::Met);
        (self.avoids_miss([at, 0]) || self.is_better_across_target(at)) && !is_allowed
            || self.subject == Subject::Named && self.is_better(at)
    }
}

impl Consequences {
    /// The rows that withhold the advice, each with the best rival that objects.
    pub fn objections(&self) -> Vec<PriceItem<'_>> {
        Vec::from_iter(self.rows.iter().filter_map(|row| {
            let rival = (1..self.settings.len()).find(|at| row.has_objection(*at))?;
            Some(PriceItem { row, rival })
        }))
    }

    /// The price of the first setting: the objections, and each row in which the baseline or the runner-up is clearly better.
    pub fn price(&self) -> Vec<PriceItem<'_>> {
        let usual = Vec::from_iter(
            self.baseline
                .into_iter()
                .chain([1])
                .filter(|at| *at < self.settings.len()),
        );
        Vec::from_iter(self.rows.iter().filter_map(|row| {
            let objector = (1..self.settings.len()).find(|at| row.has_objection(*at));
            let rival = objector.or_else(|| usual.iter().copied().find(|at| row.is_better(*at)))?;
            Some(PriceItem { row, rival })
        }))
    }

    /// None of its settings is the unchanged model.
    pub fn forget_baseline(&mut self) {
        self.baseline = None;
        if self.choice != Choice::None {
            self.choice = self.fair_choice();
        }
    }

    /// The choice that follows from its rows, if its settings can be compared.
    pub fn fair_choice(&self) -> Choice {
        let mends_an_slo = |baseline: usize| {
            let mut verdicts = self
                .rows
                .iter()
                .map(|row| [0, baseline].map(|at| row.cells[at].verdict));
            verdicts.any(|both| both == [Some(Verdict::Met), Some(Verdict::Missed)])
        };
        match self.baseline {
            _ if self.settings.len() < 2 => Choice::None,
            _ if !self.objections().is_empty() => Choice::TradeOff,
            Some(0) => Choice::Keep,
            Some(at) if self.settings[at].rank == self.settings[0].rank && !mends_an_slo(at) => {
                Choice::Unclear
            }
            _ => Choice::Take,
        }
    }
}
