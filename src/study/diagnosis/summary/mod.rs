//! An [`Explanation`]: the failures of a run by burst, event and chain, and what else is wrong.

mod chains;
mod findings;
pub mod impact;
mod nodes;
mod roots;

use super::content::cure::{Cure, CureSearch, LeftOut};
use super::content::diagnosis::Diagnosis;
use super::content::explanation::{
    Advice, Background, Burst, BurstWorkload, DegradedAnswers, End, Explanation, Finding,
    FindingKind, Root,
};
use super::evidence::bursts::{self, MIN_SHARE_OF_BURST};
use super::evidence::view::MAX_QUIET_WINDOWS;
use super::evidence::witness;
use super::{stories, units};
use record::{CauseCount, RunRecord};
use sorted::Order;
use std::collections::BTreeMap;
use std::ops::Range;

/// A shorter time between two bursts is no recovery, nor is one that is shorter than the first burst.
const LULL_S: f64 = 10.0;
const TOO_SOON: &str = "the run ends too soon to tell whether that lasts";

/// Explains the failures of a run.
pub fn explain(record: &RunRecord) -> Explanation {
    explain_and_diagnose(record).0
}

/// The explanation of a run, and its diagnosis.
pub fn explain_and_diagnose(record: &RunRecord) -> (Explanation, Diagnosis) {
    let diagnosis = stories::diagnose(record);
    (explain_with(record, &diagnosis), diagnosis)
}

/// The same for a run that is diagnosed already.
pub fn explain_with(record: &RunRecord, diagnosis: &Diagnosis) -> Explanation {
    let ranges = &diagnosis.bursts;
    let (rows, outside) = bursts::divide(record, ranges);
    let findings = findings::all(record, diagnosis);
    let explained = |at: usize| explain_burst(record, &ranges[at], &rows[at], &findings);
    let mut bursts = Vec::from_iter((0..ranges.len()).map(explained));
    mark_returns(&mut bursts, record.simulated_s);
    // The end of the failures is no recovery if responses stay slow, or requests pile up.
    let stays_ill = |name: &&String| {
        diagnosis
            .recovery
            .get(*name)
            .is_some_and(|own| own.share < 1.0)
    };
    if let Some(last) = bursts.last_mut().filter(|last| last.end.recovered)
        && let Some(name) = last.workloads.keys().find(stays_ill)
    {
        last.end.recovered = false;
        last.end
            .remains
            .get_or_insert(format!("`{name}` has not recovered at the end of the run"));
    }
    Explanation {
        model: record.model.clone(),
        replications: record.replications,
        window_s: record.series.window_s,
        warmup_s: record.series.warmup_s,
        bursts,
        background: background(record, ranges, &outside),
        degraded: degraded(record),
        findings,
        cures: Vec::new(),
        search: None,
    }
}

impl Explanation {
    /// The causes of the burst with this index, each with the number of requests that fail in it without that cause.
    /// The strongest comes first.
    pub fn causes(&self, burst: usize) -> Vec<(&LeftOut, u64)> {
        self.left_out(burst, true)
    }

    /// The same for the events and settings that were checked, but not confirmed as causes.
    pub fn unconfirmed(&self, burst: usize) -> Vec<(&LeftOut, u64)> {
        self.left_out(burst, false)
    }

    fn left_out(&self, burst: usize, is_cause: bool) -> Vec<(&LeftOut, u64)> {
        let all = self.search.iter().flat_map(|it| &it.left_out);
        let own = all.filter(|it| it.is_cause.get(burst) == Some(&Some(is_cause)));
        let mut own = Vec::from_iter(own.map(|it| (it, it.failed[burst])));
        own.order_by_key(|it| it.1);
        own
    }

    /// Adds what a search has found. Each cure also becomes advice of the main roots, and of the findings.
    pub fn set_cures(&mut self, cures: Vec<Cure>, search: CureSearch) {
        let advice = Vec::from_iter(cures.iter().filter_map(|cure| {
            let key = cure.fix.advice.settings.keys().next_back()?.clone();
            let words = cure.fix.change.clone();
            Some(Advice { key, words })
        }));
        let roots = self.bursts.iter_mut().map(|it| &mut it.roots);
        let roots = roots.chain([&mut self.background.roots]);
        let roots = roots.chain(self.degraded.iter_mut().map(|it| &mut it.roots));
        let of_roots = roots
            .filter_map(|it| it.first_mut())
            .map(|it| &mut it.advice);
        let findings = self
            .findings
            .iter_mut()
            .filter(|it| it.kind != FindingKind::Doubt);
        for own in of_roots.chain(findings.map(|it| &mut it.advice)) {
            own.clone_from(&advice);
        }
        (self.cures, self.search) = (cures, Some(search));
    }
}

fn explain_burst(
    record: &RunRecord,
    range: &Range<usize>,
    rows: &[&CauseCount],
    findings: &[Finding],
) -> Burst {
    let witnesses = witness::of_failures(record, rows);
    let roots = roots::count(record, rows, &witnesses, true);
    let (window, run_end) = (record.series.window_s, record.simulated_s);
    let main = roots
        .iter()
        .take(1)
        .flat_map(|(_, own)| own)
        .map(|(row, _)| row);
    let first_failure_s = main.clone().map(|row| row.first_s).reduce(f64::min);
    let first_failure_s = first_failure_s.unwrap_or(range.start as f64 * window);
    let root = roots.first().map(|(root, _)| root);
    // No onset is given if other failures began the burst, as they may have the same cause.
    let is_first = first_failure_s < (range.start + 1) as f64 * window;
    let began = root.and_then(|root| root.from_s).filter(|_| is_first);
    let failed = rows.iter().map(|row| row.count).sum();
    let end_of = |root: &Root| root.to_s.filter(|to| *to < run_end - 1e-9);
    let others = roots
        .iter()
        .filter(|(it, _)| it.failed as f64 >= MIN_SHARE_OF_BURST * failed as f64);
    let root_end = root
        .and_then(end_of)
        .map(|own| others.filter_map(|(it, _)| end_of(it)).fold(own, f64::max));
    let to_s = (range.end as f64 * window).min(run_end);
    let peak = impact::peak(record, range, rows);
    let workloads = workloads(record, range, rows);
    let recovered = bursts::is_answered_from(record, main.map(|row| &row.workload), range.end);
    let impact = impact::affected(record, range);
    let is_hit = |name: &str| impact.iter().any(|hit| !hit.workload && hit.name == name);
    let mut stuck = findings
        .iter()
        .filter(|it| it.kind == FindingKind::Startup && is_hit(&it.at));
    let remains = stuck.find(|it| recovered && findings::starts_since(record, &it.at) <= range.end);
    Burst {
        from_s: range.start as f64 * window,
        to_s,
        requests: record.causes.ended_in(|w| range.contains(&w)),
        failed,
        workloads,
        first_failure_s,
        root_to_user_s: began
            .map(|from| first_failure_s - from)
            .filter(|s| *s >= 0.0),
        path: roots.first().map_or(Vec::new(), roots::ladder),
        chains: roots::chains(record, &roots),
        peak,
        end: End {
            recovered,
            idle: !recovered && range.end < record.causes.windows(),
            remains: remains.map(|it| it.words.clone()).or_else(|| {
                let watched = MAX_QUIET_WINDOWS.max(range.len() / 10);
                let is_open = recovered && range.end + watched >= record.causes.windows();
                is_open.then(|| TOO_SOON.to_owned())
            }),
            after_root_s: root_end.map(|root_end| to_s - root_end),
        },
        impact,
        roots: roots.into_iter().map(|(root, _)| root).collect(),
    }
}

/// Marks a burst if the next one comes soon, or has the same lasting cause. Only the first has an onset.
fn mark_returns(bursts: &mut [Burst], end_s: f64) {
    let cause = |burst: &Burst| {
        let root = burst
            .roots
            .first()
            .filter(|it| it.from_s.is_none() || it.to_s >= Some(burst.from_s));
        root.map(|it| (it.label.clone(), it.from_s))
    };
    for at in 1..bursts.len() {
        let next = cause(&bursts[at]);
        let event = |burst: &Burst| burst.roots.first().map(|it| (it.label.clone(), it.from_s));
        if bursts[..at]
            .iter()
            .any(|it| event(it) == event(&bursts[at]))
        {
            bursts[at].root_to_user_s = None;
        }
        // A lull is no recovery, unless a new event ends it.
        let (from_s, began) = (bursts[at].from_s, event(&bursts[at]).and_then(|it| it.1));
        let burst = &mut bursts[at - 1];
        let gap_s = from_s - burst.to_s;
        if cause(burst) != next
            && began < Some(burst.to_s)
            && gap_s < (burst.to_s - burst.from_s).max(LULL_S)
        {
            let words = format!("more fail {} s later", units::figure(gap_s));
            burst.end.remains.get_or_insert(words);
        }
        if next.is_some() && cause(burst) == next {
            burst
                .end
                .remains
                .get_or_insert("the next incident has the same root cause".to_owned());

            // The back-off of restarts doubles the gaps, and chance varies them.
            let gaps = bursts[..=at].windows(2).map(|it| it[1].from_s - it[0].to_s);
            let gap_s = gaps.fold(0.0, f64::max);
            if let [last] = &mut bursts[at..]
                && end_s - last.to_s < 2.0 * gap_s
                && last.end.recovered
                && last.end.after_root_s.is_none()
            {
                last.end.remains.get_or_insert(TOO_SOON.to_owned());
            }
        }
    }
}

fn workloads(
    record: &RunRecord,
    range: &Range<usize>,
    rows: &[&CauseCount],
) -> BTreeMap<String, BurstWorkload> {
    let mut all: BTreeMap<String, BurstWorkload> = BTreeMap::new();
    for row in rows {
        let of = all.entry(row.workload.clone()).or_insert_with(|| {
            let ended = record.causes.ended.get(&row.workload);
            let ended = ended.and_then(|ended| ended.get(range.clone()));
            BurstWorkload {
                requests: ended.map_or(0, |ended| ended.iter().sum()),
                failed: 0,
                kinds: BTreeMap::new(),
            }
        });
        of.failed += row.count;
        *of.kinds.entry(row.outcome.clone().into()).or_default() += row.count;
    }
    all
}

fn background(record: &RunRecord, ranges: &[Range<usize>], rows: &[&CauseCount]) -> Background {
    Background {
        requests: record
            .causes
            .ended_in(|w| !ranges.iter().any(|range| range.contains(&w))),
        failed: rows.iter().map(|row| row.count).sum(),
        roots: own_roots(record, rows),
    }
}

fn degraded(record: &RunRecord) -> Option<DegradedAnswers> {
    let rows = Vec::from_iter(&record.causes.degraded);
    (!rows.is_empty()).then(|| DegradedAnswers {
        requests: record.workloads.values().map(|it| it.count("issued")).sum(),
        degraded: rows.iter().map(|row| row.count).sum(),
        roots: own_roots(record, &rows),
    })
}

fn own_roots(record: &RunRecord, rows: &[&CauseCount]) -> Vec<Root> {
    let witnesses = witness::of_failures(record, rows);
    let roots = roots::count(record, rows, &witnesses, false);
    roots.into_iter().map(|(root, _)| root).collect()
}
