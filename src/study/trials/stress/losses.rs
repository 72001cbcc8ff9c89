//! The work that a setting loses, in which each workload and queue counts alike.

use super::Row;
use crate::baseline::TOLERANCE;
use crate::ranking::{Contender, UNNOTICED};
use crate::regression::{Rules, Worse, regressions};
use crate::variant::Variant;
use itertools::Itertools;
use measure::figures::queue::delay_slos;
use measure::key::{Figure, Kind};
use stats::Summary;
use std::iter::zip;

/// By replication: the share of the work that is not done in time.
pub fn lost_work(runs: &Variant<'_>) -> Vec<Option<f64>> {
    shares(runs, [Figure::LostWork; 2], &[])
}

/// What a search makes small. Work that is not done at all counts twice, since late is better than never.
pub fn loss(runs: &Variant<'_>) -> f64 {
    let mean = |shares: Vec<Option<f64>>| Summary::from_iter(shares.into_iter().flatten()).mean();
    let figures = [[Figure::LostWork; 2], [Figure::Availability, Figure::Lost]];
    let (model, slo) = (&runs.model, &runs.model.slo);
    // The only SLO of these queues says how many messages they may lose.
    let may_lose = slo.lost_messages.iter().map(|(queue, _)| *queue);
    let may_lose = may_lose.filter(|queue| delay_slos(model, *queue).is_empty());
    let may_lose = Vec::from_iter(may_lose.map(|queue| &*model.queues[queue].name));
    let each = figures.map(|figures| mean(shares(runs, figures, &may_lose)));
    each.into_iter().flatten().sum()
}

/// A workload or a queue without any work loses none, and the `exempt` queues are left out.
fn shares(
    runs: &Variant<'_>,
    [of_requests, of_messages]: [Figure; 2],
    exempt: &[&str],
) -> Vec<Option<f64>> {
    let queues = runs.keyed().keys(Kind::Queue, of_messages);
    let queues = queues.filter(|key| !exempt.contains(&key.component));
    let keys = Vec::from_iter(runs.keyed().keys(Kind::Workload, of_requests).chain(queues));
    let mut sums = vec![None; runs.runs.len()];
    for key in &keys {
        for (sum, value) in sums.iter_mut().zip(runs.values(*key)) {
            if let Some(value) = value {
                let lost = if key.figure == Figure::Availability {
                    1.0 - value
                } else {
                    value
                };
                *sum.get_or_insert(0.0) += lost / keys.len() as f64;
            }
        }
    }
    sums
}

/// Why the baseline is closer to the SLOs than a change, over all conditions together.
pub(super) fn greater_shortfall(today: &Row<'_>, changed: &Row<'_>) -> Option<String> {
    let [before, after] = [today, changed].map(|row| {
        let each = row
            .outcomes()
            .map(|it| Contender::of(Vec::new(), &[&it.variant]));
        Vec::from_iter(each.map(|own| own.yardstick().total()))
    });
    let rises = zip(&before, after).map(|(before, after)| after - before);
    let (stress, _) = today.cells[rises.clone().position_max_by(f64::total_cmp)?];
    // Some searches have only one run of each, which does not show less than the tolerance.
    (rises.sum::<f64>() > TOLERANCE.max(UNNOTICED * before.iter().sum::<f64>())).then(|| {
        format!(
            "it does worse than no change, mainly if {}",
            stress.clause()
        )
    })
}

/// The lost messages or the wrong orders that a change adds, unless an SLO says how many are allowed.
pub fn lasting_harm(today: &Variant<'_>, changed: &Variant<'_>) -> Option<String> {
    let (model, allowed) = (&changed.model, &changed.model.slo);
    let mut all = regressions(today, changed, Rules::AS_WRITTEN).into_iter();
    let lasting = all.find(|worse| match worse.kind {
        Worse::LostMessages => (allowed.lost_messages.iter())
            .all(|(queue, _)| model.queues[*queue].name != worse.subject),
        kind => kind == Worse::WrongOrders && allowed.wrong_orders.is_none(),
    });
    lasting.map(|worse| worse.to_string())
}
