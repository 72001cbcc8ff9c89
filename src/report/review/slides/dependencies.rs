//! How many requests fail without each service. Services whose outages do the same share a row.

use super::{Cell, Column, Content, Row, Slide};
use crate::review::words::{self, MIN_SHARE, rough_percent};
use itertools::{Itertools, chain};
use media::units::only_if;
use sorted::Ordered;
use study::review::{Dependency, Effect, Review, Trouble};

/// A dependency is critical if this share of a workload's requests fails without it.
const CRITICAL: f64 = 0.5;
/// A row may take several lines.
const MAX_ROWS: usize = 8;

/// What happens while a service is down or unresponsive, whichever is worse.
struct Outage<'a> {
    service: &'a String,
    /// The shares of all requests.
    failed: f64,
    degraded: f64,
    /// The workloads for which it is critical.
    workloads: Vec<&'a String>,
}

impl<'a> Outage<'a> {
    fn of(record: &'a Review, dependency: &'a Dependency) -> Self {
        let worst = |workload: &String, harm: fn(&Effect) -> f64| {
            let own = dependency
                .effects
                .iter()
                .filter(|effect| effect.workload == *workload && effect.trouble != Trouble::Slow);
            own.map(harm).fold(0.0, f64::max)
        };
        let all = || record.workloads.iter();
        let total = all()
            .map(|workload| workload.load)
            .sum::<f64>()
            .max(f64::MIN_POSITIVE);
        let share = |harm: fn(&Effect) -> f64| {
            all()
                .map(|workload| workload.load * worst(&workload.name, harm))
                .sum::<f64>()
                / total
        };
        Self {
            service: &dependency.service,
            failed: share(|effect| effect.failed),
            degraded: share(|effect| effect.degraded),
            workloads: all()
                .map(|workload| &workload.name)
                .filter(|name| worst(name, |effect| effect.failed) >= CRITICAL)
                .collect(),
        }
    }

    fn is_harmful(&self) -> bool {
        self.failed.max(self.degraded) >= MIN_SHARE || !self.workloads.is_empty()
    }

    fn cells(&self) -> [String; 3] {
        [
            rough_percent(self.failed),
            only_if(self.degraded >= MIN_SHARE, rough_percent(self.degraded)),
            words::names_or_count(&self.workloads, "workload"),
        ]
    }
}

pub(crate) fn slide(record: &Review) -> Option<Slide> {
    let all = record
        .dependencies
        .iter()
        .map(|dependency| Outage::of(record, dependency));
    let all = Vec::from_iter(all.ordered_by(|a, b| b.failed.total_cmp(&a.failed)));
    let worst = all.first()?;
    let (harmful, harmless): (Vec<_>, Vec<_>) = all.iter().partition(|outage| outage.is_harmful());
    let groups = media::words::by_key(harmful.iter().map(|outage| (outage.cells(), *outage)));
    let rows = groups.iter().take(MAX_ROWS).map(|(cells, group)| {
        let services = group.iter().map(|outage| outage.service).join(", ");
        Row::of(chain([services], cells.clone()).map(Cell::plain))
    });
    let columns = [
        Column::text("an outage of any one of"),
        Column::number("requests that fail"),
        Column::number("requests degraded"),
        Column::text("critical for"),
    ];
    let critical = all
        .iter()
        .filter(|outage| !outage.workloads.is_empty())
        .count();
    let title = format!(
        "{critical} of {} dependencies {} critical{}",
        all.len(),
        if critical == 1 { "is" } else { "are" },
        only_if(
            worst.failed >= MIN_SHARE,
            format!(
                "; an outage of `{}` fails {} of all requests",
                worst.service,
                rough_percent(worst.failed)
            )
        )
    );
    let names = |outages: &[&Outage<'_>]| {
        words::names_or_count(
            &Vec::from_iter(outages.iter().map(|outage| outage.service)),
            "further service",
        )
    };
    let hidden = Vec::from_iter(
        groups
            .iter()
            .skip(MAX_ROWS)
            .flat_map(|(_, group)| group.iter().copied()),
    );
    let notes = chain!(
        hidden.first().map(|next| format!(
            "Not shown: {}, where an outage fails at most {} of all requests.",
            names(&hidden),
            rough_percent(next.failed.max(MIN_SHARE))
        )),
        harmless.first().map(|_| format!(
            "Outages of {} affect under 1 % of all requests.",
            names(&harmless)
        )),
        ["Services that only users call, and delayed messages, are not counted.".to_owned()],
    );
    let about = format!(
        "today's system {} · critical: most requests of a workload fail without it",
        words::studied(record)
    );
    let slide = Slide::new("dependencies", title, about, Content::table(columns, rows));
    Some(slide.with_notes(notes))
}
