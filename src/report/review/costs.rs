//! What runs at a peak, what it costs, and money in words.

use super::plan::Plan;
use super::words;
use media::units::{count, only_if, three_digits};
use study::review::{Footprint, Need, Review};

pub(super) type Stage = fn(&Need) -> &Footprint;
pub(super) const TODAY: Stage = |need| &need.today;
pub(super) const NOW: Stage = |need| &need.now;
pub const HORIZON: Stage = |need| &need.horizon;
pub(super) const STAGES: [Stage; 3] = [TODAY, NOW, HORIZON];

/// Folders of older versions have only the maximum of an autoscaler.
pub(crate) fn running(size: &Footprint) -> u32 {
    size.running.unwrap_or(size.count)
}

pub(super) fn cost(size: &Footprint) -> Option<f64> {
    size.running_cost.or(size.cost)
}

/// The cost of those that have a price; `None` if nothing is paid for.
pub fn total(needs: &[&Need], stage: Stage) -> Option<f64> {
    let priced = needs.iter().filter(|need| cost(&need.today).is_some());
    let sum = priced.map(|need| cost(stage(need))).sum::<Option<f64>>()?;
    (sum > 0.0).then_some(sum)
}

/// `3,925`, `12.50`, `0.096`.
pub fn digits(cost: f64) -> String {
    let parts = (cost.abs() * 1e4).round() as u64;
    let fraction = format!("{:04}", parts % 10_000);
    let fraction = fraction.trim_end_matches('0');
    only_if(cost < 0.0 && parts > 0, "-".to_owned())
        + &count(parts / 10_000)
        + &only_if(!fraction.is_empty(), format!(".{fraction:0<2}"))
}

/// The model's `currency` as money and, if it names one, the period that a price is for.
fn currency(record: &Review) -> (&str, Option<&str>) {
    let text = record.currency.as_deref().unwrap_or_default();
    let parts = ["/", " per ", " a ", " an "]
        .into_iter()
        .find_map(|separator| text.split_once(separator));
    parts.map_or((text, None), |(money, period)| {
        (money.trim(), Some(period.trim()))
    })
}

/// How often a price is paid in a month; `None` for an unknown period.
pub(super) fn periods_per_month(record: &Review) -> Option<f64> {
    /// A twelfth of a year, as cloud providers count it.
    const HOURS_PER_MONTH: f64 = 730.0;
    match &*currency(record).1.unwrap_or("month").to_lowercase() {
        "h" | "hr" | "hour" => Some(HOURS_PER_MONTH),
        "d" | "day" => Some(HOURS_PER_MONTH / 24.0),
        "wk" | "week" => Some(HOURS_PER_MONTH / 168.0),
        "mo" | "month" => Some(1.0),
        "y" | "yr" | "year" => Some(1.0 / 12.0),
        _ => None,
    }
}

pub(super) fn name(record: &Review) -> &str {
    Some(currency(record).0)
        .filter(|name| !name.is_empty())
        .unwrap_or("price units")
}

/// `EUR/month`.
pub(super) fn unit(record: &Review) -> String {
    format!("{}/{}", name(record), currency(record).1.unwrap_or("month"))
}

/// `3,925 EUR/month`.
pub(super) fn money(record: &Review, cost: f64) -> String {
    format!("{} {}", digits(cost), unit(record))
}

/// `+400 EUR/month`.
pub(super) fn difference(record: &Review, cost: f64) -> String {
    format!("{}{}", only_if(cost >= 0.0, "+"), money(record, cost))
}

/// `47,100 EUR`, for the spend of some months.
pub(super) fn sum(record: &Review, spend: f64) -> String {
    format!("{} {}", digits(spend), name(record))
}

/// How prices become the spend of a month.
pub(super) fn basis(record: &Review) -> String {
    let name = name(record);
    match currency(record).1.zip(periods_per_month(record)) {
        None => format!("in {name}, with prices taken as monthly"),
        Some((_, 1.0)) => format!("in {name}"),
        Some((period, times)) => format!(
            "in {name}, at {} times the price per {period}",
            three_digits(times)
        ),
    }
}

/// The cost today and in the last month.
pub(super) fn trend(plan: &Plan<'_>) -> Option<String> {
    let (record, last) = (plan.record, plan.months().end - 1);
    let (today, later) = (plan.ends.cost_today?, plan.timeline.months[last].cost?);
    let when = format!(
        "{}{}",
        only_if(plan.timeline.is_dated, "in "),
        plan.date(last)
    );
    (digits(today) != digits(later)).then(|| {
        format!(
            "The cost goes from {} today to {} {when}.",
            digits(today),
            money(record, later)
        )
    })
}

/// The parts that no sum includes.
pub(super) fn unpriced(record: &Review) -> Option<String> {
    let unpriced = record.needs.iter().filter(|need| need.today.cost.is_none());
    let names = Vec::from_iter(unpriced.map(|need| &need.name));
    (!names.is_empty()).then(|| {
        format!(
            "The model has no price for {}.",
            words::names_or_count(&names, "part")
        )
    })
}
