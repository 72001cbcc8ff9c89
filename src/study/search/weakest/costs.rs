//! The bad minutes of single faults by replication, without any verdict: for searches that compare many models.

use super::course::Scale;
use super::glance::Usual;
use super::minutes::Odds;
use super::staged::Staged;
use crate::catalogue::{Entry, Mirrors, Stage, manual_recovery};
use model::Loaded;
use record::error::StudyError;
use std::collections::BTreeMap;
use std::ops::Range;
use trials::bench::Bench;
use trials::effort::Effort;
use trials::evaluate::fill;

/// A model at its peak, with what it does without faults.
pub(crate) struct Costs<'a> {
    loaded: Loaded,
    staged: Staged<'a>,
    scale: Scale,
}

impl<'a> Costs<'a> {
    /// For the model that a bench has `loaded`.
    pub(crate) fn new(bench: Bench<'a>, loaded: Loaded, stage: Stage) -> Result<Self, StudyError> {
        let mut staged = Staged::new(bench, &loaded.model, stage);
        let scale = Scale::of(&loaded.model, &staged, 0..2)?;
        if let Some(stage) = staged.stage.glance(&[])
            && let Some(calm) = staged.on(stage).test(&[], Effort::ONCE)?
        {
            staged.usual = Usual::of(&calm)?;
        }
        Ok(Self {
            loaded,
            staged,
            scale,
        })
    }

    /// By entry and replication: the bad minutes a year of a workload or queue.
    pub(crate) fn of(
        &self,
        workload: &str,
        entries: &[Entry],
        replications: Range<u32>,
    ) -> Result<Vec<Vec<f64>>, StudyError> {
        let Self {
            loaded,
            staged,
            scale,
        } = self;
        let subject = scale.0.iter().position(|it| it.name == workload);
        let subject = subject.unwrap_or(0);
        // Of mirror images, the first is run.
        let (mirrors, mut firsts) = (Mirrors::of(&loaded.model, entries), BTreeMap::new());
        let like = (0..entries.len()).map(|at| *firsts.entry(mirrors.shape(&[at])).or_insert(at));
        let (like, mut courses) = (Vec::from_iter(like), BTreeMap::new());
        fill(&mut courses, &like, staged.bench.progress, |at| {
            scale.watch_quickly(staged, &[&entries[*at]], replications.clone())
        })?;
        let (manual_recovery_s, _) = manual_recovery(&loaded.sources);
        let each = entries.iter().zip(like).map(|(entry, first)| {
            let odds = Odds::of(&[entry], 1.0);
            let minutes = |course: &_| odds.minutes(course, manual_recovery_s);
            courses[&first].of(subject).iter().map(minutes).collect()
        });
        Ok(each.collect())
    }
}
