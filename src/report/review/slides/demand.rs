//! The demand against the capacity: that of today's system, and that which the plan gives.

use super::monthly::{Look, MonthlyChart, Series};
use super::{Cell, Column, Content, Row, Slide};
use crate::media::chart::plot::Color;
use crate::review::limit::{self, Limit};
use crate::review::plan::Plan;
use crate::review::words::{self, load, times};
use crate::review::{bottlenecks, dates};
use crate::style::Tone;
use crate::units::only_if;
use crate::words::capital;
use itertools::chain;
use study::review::Review;

const METHOD: &str = "Capacity is the highest steady load that meets all SLOs. It was found by simulating each system at \
    several loads. After a loss, and with the plan, it is accurate to about 5 %. Demand is the daily peak of each month.";

/// A chart by month, or a table if there is no forecast.
pub(crate) fn slide(record: &Review) -> Option<Slide> {
    let peak = record.headroom.as_ref()?.capacity.own_load;
    let planned = Limit::planned(record);
    let title = planned
        .as_ref()
        .map_or("no load meets the SLOs".to_owned(), |limit| {
            limit.lasts(record)
        });
    let all_up = Limit::all_up(record).filter(|all_up| {
        planned
            .as_ref()
            .is_some_and(|limit| limit.text() != all_up.text())
    });
    let limits = Vec::from_iter(chain(planned, all_up));
    let loads = dates::demand(record);
    let content = match &loads {
        Some(loads) => Content::Monthly(by_month(record, loads, &limits).into()),
        None => against_peak(peak, &limits),
    };
    // Older versions measured the capacity after a loss before autoscalers act.
    let scaled = match record.timeline.as_ref() {
        _ if !words::has_autoscalers(record) => "",
        Some(_) => ", with autoscalers at their maximum",
        None => "; with everything up, autoscalers are at their maximum",
    };
    let mix = only_if(bottlenecks::is_mixed(record), " in each month's mix");
    let about = format!("capacity is the highest load that meets the SLOs{mix}{scaled}");
    let forecast = loads
        .and(dates::forecast(record))
        .map(|text| capital(&text) + ".");
    let sooner = limit::lacks_instances(record).and_then(|_| limit::transition(record));
    let notes = chain!(
        forecast,
        sooner,
        words::fatal_losses(record).into_iter().take(1)
    );
    Some(
        Slide::new("demand", capital(&title), about, content)
            .with_notes(notes)
            .with_method(METHOD)
            .shown_if(!limits.is_empty()),
    )
}

fn by_month(record: &Review, loads: &[f64], limits: &[Limit]) -> MonthlyChart {
    let plan = Plan::advised(record).filter(|plan| !plan.steps().is_empty());
    let staircase = plan.and_then(|plan| {
        let months = &plan.timeline.months[plan.months()];
        months.iter().find_map(|month| month.capacity)?;
        let name = format!(
            "capacity with the plan{}",
            words::planned_loss(record).replacen(" with", ",", 1)
        );
        let capacities = months
            .iter()
            .map(|month| month.capacity.unwrap_or(f64::NAN));
        Some(Series::new(
            &name,
            Look::Staircase,
            Color::Sky,
            capacities.collect(),
        ))
    });
    let by_mix = record
        .timeline
        .as_ref()
        .zip(limits.first())
        .filter(|_| bottlenecks::is_mixed(record));
    let by_mix = by_mix.map(|(timeline, limit)| {
        let each = timeline.months[..loads.len()]
            .iter()
            .map(|month| month.capacity_today.unwrap_or(f64::NAN));
        Series::new(
            &format!("today's capacity, {}", limit.case()),
            Look::Line,
            Color::Ochre,
            each.collect(),
        )
    });
    let levels = limits
        .iter()
        .filter(|_| !bottlenecks::is_mixed(record))
        .zip([Color::Ochre, Color::Blue])
        .map(|(limit, color)| {
            let name = format!("capacity, {}: {}", limit.case(), limit.text());
            Series::new(&name, Look::Level, color, vec![limit.load; loads.len()])
        });
    let demand = Series::new("peak demand", Look::Line, Color::Black, loads.to_vec());
    MonthlyChart::new(
        record,
        "requests per second",
        chain!(staircase, by_mix, levels, [demand]).collect(),
    )
}

fn against_peak(peak: f64, limits: &[Limit]) -> Content {
    let capacities = limits.iter().rev().map(|limit| {
        let tone = if limit.load < peak {
            Tone::Bad
        } else {
            Tone::Plain
        };
        let factor = format!(
            "{}{}",
            only_if(limit.is_open, "over "),
            times(limit.load / peak)
        );
        let values = [limit.text(), factor].map(|value| Cell::new(value, tone));
        Row::of(chain(
            [Cell::plain(format!("Capacity with {}", limit.case()))],
            values,
        ))
    });
    let demand =
        Row::of(["Peak demand today".to_owned(), load(peak), String::new()].map(Cell::plain));
    let columns = chain(
        [Column::text("")],
        ["load", "against today's peak"].map(Column::number),
    );
    Content::table(columns, chain([demand], capacities))
}
