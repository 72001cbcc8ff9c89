//! The bad minutes of single faults by replication, without any verdict: for searches that compare many models.

use super::bench::{Bench, Meter};
use super::course::{Course, Scale};
use super::minutes::Odds;
use super::mirrors::Mirrors;
use crate::StudyError;
use crate::search::catalogue::{Entry, Level, Stage, manual_recovery};
use crate::trials::evaluate::fill;
use crate::trials::progress::Progress;
use crate::trials::run::Options;
use model::{Loaded, Set, Template};
use std::collections::BTreeMap;
use std::ops::Range;

/// By entry and replication: its bad minutes a year in the model that a template has `loaded` with `sets`, at its peak.
/// Returns also the number of violations.
pub(crate) fn costs(
    template: &Template,
    (loaded, sets): (&Loaded, &[Set]),
    entries: &[Entry],
    replications: Range<u32>,
    progress: &Progress,
) -> Result<(Vec<Vec<f64>>, u64), StudyError> {
    let meter = Meter::default();
    let bench = Bench {
        template,
        sets: sets.to_vec(),
        stage: Stage::of(loaded, Level::Peak),
        options: Options::default(),
        progress,
        meter: &meter,
        effort: 1.0,
        usual_events: 0,
    };
    let issued = bench.screen(&[], 1)?.map(|calm| calm.issued);
    let mut scale = Scale::of(&loaded.model, &issued.unwrap_or_default());
    scale.usual = Course::mean(&scale.watch(&bench, &[], None, 0..2)?).loss;

    // Of mirror images, the first is run.
    let (mirrors, mut firsts) = (Mirrors::of(&loaded.model, entries), BTreeMap::new());
    let like = (0..entries.len()).map(|at| *firsts.entry(mirrors.shape(&[at])).or_insert(at));
    let (like, mut courses) = (Vec::from_iter(like), BTreeMap::new());
    fill(&mut courses, &like, progress, |at| {
        scale.watch(&bench, &[&entries[*at]], None, replications.clone())
    })?;
    let (manual_recovery_s, _) = manual_recovery(&loaded.sources);
    let each = entries.iter().zip(like).map(|(entry, first)| {
        let (odds, lasts) = (Odds::of(&[entry], 1.0), entry.passes.is_none());
        let minutes = |course| odds.minutes(course, lasts, manual_recovery_s);
        courses[&first].iter().map(minutes).collect()
    });
    let each = each.collect();
    Ok((each, meter.violations.into_inner()))
}
