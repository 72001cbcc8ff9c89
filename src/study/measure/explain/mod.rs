//! Explains failures: groups them into bursts, and follows each burst from the user to its root.
//!
//! For every failed request the record has the chain of its causes ([`crate::record::Causes`]). These chains
//! are counted here, so that every failed request of a burst is in exactly one chain and has exactly one root.
//! Nothing is simulated: the same record gives the same explanation.

mod backlog;
mod bursts;
mod cure;
mod findings;
mod impact;
mod nodes;
mod path;
mod record;
mod roots;
mod view;
mod wording;

pub use cure::{Cure, CureOutcome, CureSearch, CuredFigure, NoHelp, Price};
pub use record::{
    Advice, Background, Burst, BurstWorkload, ChainCount, DegradedAnswers, End, Explanation,
    Finding, FindingKind, Impact, PathStep, Peak, Root, RootKind,
};

use crate::record::{CauseCount, RunRecord};
use roots::{Key, Tally};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Failures that came so many windows before the first one of an event have nothing to do with it.
const EARLIER: u32 = 3;

/// Explains the failures of a run.
pub fn explain(record: &RunRecord) -> Explanation {
    let ranges = bursts::find(record);
    let burst = |window: u32| ranges.iter().position(|r| r.contains(&(window as usize)));
    let mut rows: Vec<Vec<&CauseCount>> = vec![Vec::new(); ranges.len()];
    let mut outside = Vec::new();
    for row in &record.causes.counts {
        match burst(row.window) {
            Some(at) => rows[at].push(row),
            None => outside.push(row),
        }
    }
    let bursts = ranges.iter().zip(&rows);
    let findings = findings::all(record);
    Explanation {
        model: record.model.clone(),
        replications: record.replications,
        window_s: record.series.window_s,
        warmup_s: record.series.warmup_s,
        bursts: bursts
            .map(|(range, rows)| explain_burst(record, range, rows, &findings))
            .collect(),
        background: background(record, &ranges, &outside),
        degraded: degraded(record),
        findings,
        cures: Vec::new(),
        search: None,
    }
}

impl Explanation {
    /// Adds what a search has found. Each cure also becomes advice of the main roots, and of the findings.
    pub fn set_cures(&mut self, cures: Vec<Cure>, search: CureSearch) {
        let advice = Vec::from_iter(cures.iter().filter_map(|cure| {
            let key = cure.advice.settings.keys().next_back()?.clone();
            let words = cure.change.clone();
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

/// A counted row of a burst, and its root.
struct Blamed<'a> {
    row: &'a CauseCount,
    key: Key,
    direct: bool,
    /// The service that is overloaded by what the root has left behind.
    left_behind: Option<String>,
}

/// Blames each row on what its own chain names.
fn by_chain<'a>(record: &RunRecord, rows: &[&'a CauseCount]) -> Vec<Blamed<'a>> {
    let blamed = rows.iter().map(|row| {
        let links = &record.causes.chains[row.chain as usize];
        Blamed {
            key: roots::of_chain(record, links, row.window as usize),
            row,
            direct: true,
            left_behind: None,
        }
    });
    blamed.collect()
}

fn explain_burst(
    record: &RunRecord,
    range: &Range<usize>,
    rows: &[&CauseCount],
    findings: &[Finding],
) -> Burst {
    let blamed = blame(record, rows);
    let roots = roots::listed(record, tally(&blamed));
    let first = roots.first().map(|(key, _)| key.clone());
    let of_first = |failures: &&Blamed<'_>| Some(&failures.key) == first.as_ref();
    let window = record.series.window_s;
    let run_end = record.simulated_s;
    let main: Vec<&Blamed<'_>> = blamed.iter().filter(of_first).collect();
    let direct = main.iter().filter(|failures| failures.direct);
    let first_failure_s = direct.map(|failures| failures.row.first_s).reduce(f64::min);
    let first_failure_s = first_failure_s.unwrap_or(range.start as f64 * window);
    let root = roots.first().map(|(_, root)| root);
    let began = root.and_then(|root| root.from_s);
    let root_end = root
        .and_then(|root| root.to_s)
        .filter(|to| *to < run_end - 1e-9);
    let to_s = (range.end as f64 * window).min(run_end);
    let peak = impact::peak(record, range, rows);
    let failed = rows.iter().map(|row| row.count).sum();
    let workloads = workloads(record, range, rows);
    let recovered = bursts::is_answered_from(record, workloads.keys(), range.end);
    let impact = impact::affected(record, range);
    let is_hit = |name: &str| impact.iter().any(|hit| !hit.workload && hit.name == name);
    let mut stuck = findings
        .iter()
        .filter(|it| it.kind == FindingKind::Startup && is_hit(&it.at));
    let remains = stuck.find(|it| recovered && findings::starts_since(record, &it.at) <= range.end);
    Burst {
        from_s: range.start as f64 * window,
        to_s,
        requests: requests(record, |w| range.contains(&w)),
        failed,
        workloads,
        first_failure_s,
        root_to_user_s: began
            .map(|from| first_failure_s - from)
            .filter(|s| *s >= 0.0),
        path: path::follow_chains(record, root, &main),
        chains: chains(record, &blamed, &roots),
        peak,
        end: End {
            recovered,
            idle: !recovered && range.end < record.causes.windows(),
            remains: remains.map(|it| it.words.clone()),
            after_root_s: root_end.map(|root_end| to_s - root_end),
        },
        impact,
        roots: roots.into_iter().map(|(_, root)| root).collect(),
    }
}

/// The root of each row. Load that a burst's own root has left behind is due to that root.
fn blame<'a>(record: &RunRecord, rows: &[&'a CauseCount]) -> Vec<Blamed<'a>> {
    let mut blamed = by_chain(record, rows);
    // Events, with the window of the first failure that each has caused.
    let mut events: BTreeMap<Key, (u64, u32)> = BTreeMap::new();
    for failures in &blamed {
        let event = matches!(
            failures.key.kind,
            RootKind::Fault
                | RootKind::Deployment
                | RootKind::Config
                | RootKind::Surge
                | RootKind::ColdCode
        );
        if event {
            let of = events.entry(failures.key.clone()).or_insert((0, u32::MAX));
            *of = (of.0 + failures.row.count, of.1.min(failures.row.window));
        }
    }
    let main = events.into_iter().max_by_key(|(_, (failed, _))| *failed);
    if let Some((event, (_, since))) = main {
        // A service that was overloaded before would be so without the event.
        let earlier = blamed
            .iter()
            .filter(|failures| failures.row.window + EARLIER <= since);
        let earlier: BTreeSet<Key> = earlier.map(|failures| failures.key.clone()).collect();
        for failures in &mut blamed {
            let is_new = failures.row.window >= since && !earlier.contains(&failures.key);
            if failures.key.overloaded.is_some() && is_new {
                let before = core::mem::replace(&mut failures.key, event.clone());
                (failures.left_behind, failures.direct) = (before.overloaded, false);
            }
        }
    }
    blamed
}

fn tally(blamed: &[Blamed<'_>]) -> BTreeMap<Key, Tally> {
    let mut tallies: BTreeMap<Key, Tally> = BTreeMap::new();
    for failures in blamed {
        let of = tallies.entry(failures.key.clone()).or_insert(Tally {
            failed: 0,
            direct: 0,
            first: f64::INFINITY,
            left_behind: None,
        });
        if let Some(service) = &failures.left_behind {
            let at = failures.row.first_s;
            let known = of.left_behind.get_or_insert_with(|| (service.clone(), at));
            known.1 = known.1.min(at);
        }
        of.failed += failures.row.count;
        of.direct += if failures.direct {
            failures.row.count
        } else {
            0
        };
        of.first = of.first.min(failures.row.first_s);
    }
    tallies
}

/// Requests that ended in some windows.
fn requests(record: &RunRecord, of: impl Fn(usize) -> bool) -> u64 {
    let workloads = record.causes.ended.values();
    let ended = workloads.flat_map(|ended| ended.iter().enumerate());
    ended.filter(|(w, _)| of(*w)).map(|(_, n)| n).sum()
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

fn chains(record: &RunRecord, blamed: &[Blamed<'_>], roots: &[(Key, Root)]) -> Vec<ChainCount> {
    let mut counts: BTreeMap<(usize, u32, &str, &str), u64> = BTreeMap::new();
    for failures in blamed {
        let root = roots.iter().position(|(key, _)| *key == failures.key);
        let root = root.expect("every key was listed");
        let row = failures.row;
        *counts
            .entry((root, row.chain, &row.workload, &row.outcome))
            .or_default() += row.count;
    }
    let mut chains: Vec<_> = counts.into_iter().collect();
    // Stable: equal counts stay in the order of their roots.
    chains.sort_by_key(|(_, failed)| std::cmp::Reverse(*failed));
    let chain = |((root, chain, workload, outcome), failed): ((usize, u32, &str, &str), u64)| {
        let links = &record.causes.chains[chain as usize];
        ChainCount {
            words: wording::chain(outcome, links),
            workload: workload.to_owned(),
            outcome: outcome.to_owned().into(),
            links: links.clone(),
            failed,
            root,
        }
    };
    chains.into_iter().map(chain).collect()
}

fn background(record: &RunRecord, ranges: &[Range<usize>], rows: &[&CauseCount]) -> Background {
    Background {
        requests: requests(record, |w| !ranges.iter().any(|range| range.contains(&w))),
        failed: rows.iter().map(|row| row.count).sum(),
        roots: own_roots(record, rows),
    }
}

/// The degraded answers to requests that were issued after the warm-up, as the figures of the run.
fn degraded(record: &RunRecord) -> Option<DegradedAnswers> {
    // Folders of older versions have rows for the warm-up.
    let first = (record.series.warmup_s / record.series.window_s) as usize;
    let rows = record.causes.degraded.iter();
    let rows: Vec<&CauseCount> = rows.filter(|row| row.window as usize >= first).collect();
    (!rows.is_empty()).then(|| DegradedAnswers {
        requests: record.workloads.values().map(|it| it.count("issued")).sum(),
        degraded: rows.iter().map(|row| row.count).sum(),
        roots: own_roots(record, &rows),
    })
}

/// The roots of some rows, each by its own chain alone.
fn own_roots(record: &RunRecord, rows: &[&CauseCount]) -> Vec<Root> {
    let roots = roots::listed(record, tally(&by_chain(record, rows)));
    roots.into_iter().map(|(_, root)| root).collect()
}

#[cfg(test)]
mod tests;
