//! The demand by month, from `growth`, `peak` or the file of `demand`, and the reserve on top of it.

use super::ReviewRequest;
use crate::project::unreadable;
use crate::{Error, Project};
use forecast::{Demand, Month as Row, Wanted};
use itertools::Itertools;
use model::{Model, Source};
use std::io::Read;
use study::review::{Month, ReviewPlan};
use study::{Forecast, ForecastColumn, ForecastFile, Load, WorkloadForecast, growth_rates};

/// Each month takes runs of its own.
const MAX_MONTHS: u32 = 60;
/// Runs at a higher multiple of the model's load take too long. A forecast that is so far off probably has another unit.
const MAX_FACTOR: f64 = 100.0;
/// A forecast gets a warning if its first month differs from the model by this factor.
const SURPRISING: f64 = 1.5;
/// Without a unit, a forecast that begins so far from the model needs a word from the user.
const MAX_FACTOR_WITHOUT_UNIT: f64 = 3.0;

impl ReviewRequest {
    /// Adds the start and the forecast to a plan. Returns the warnings.
    pub(super) fn add_demand(
        &self,
        plan: &mut ReviewPlan,
        project: &Project,
        model: &Model,
    ) -> Result<Vec<String>, Error> {
        let (mut forecast, mut warnings) = (Forecast::default(), Vec::new());
        plan.growth = self
            .growth
            .as_ref()
            .map(|growth| (**growth, growth.to_string()));
        plan.start = self.start.as_deref().copied();
        forecast.margin = self.margin.as_deref().map(margin).transpose()?;
        if let Some(file) = &self.demand {
            if self.growth.is_some() {
                return Err(Error::input(
                    "a forecast has its growth already; give either a forecast or a growth rate",
                )
                .of_key("demand"));
            }
            let mut bytes = Vec::new();
            let content = project.reader(file);
            content
                .and_then(|it| it.take(forecast::MAX_BYTES + 1).read_to_end(&mut bytes))
                .map_err(|error| unreadable(file, &error))?;
            let all = rated(model);
            let wanted = Wanted {
                sheet: self.demand_sheet.as_deref(),
                column: self.demand_column.as_deref(),
                start: plan.start.map(number),
                workloads: &Vec::from_iter(all.iter().map(|it| &*it.name)),
            };
            let mut sheet =
                forecast::read(&bytes, wanted).map_err(|error| Error::of_table(error, file))?;
            warnings = std::mem::take(&mut sheet.warnings);
            let columns = Vec::from_iter(
                sheet
                    .by_workload
                    .iter()
                    .map(|(_, own)| own)
                    .chain(&sheet.total),
            );
            // Nothing can be bought in the past.
            let first = columns
                .iter()
                .map(|it| it.months[0].month)
                .min()
                .max(current_month().map(number));
            let start = number(*plan.start.get_or_insert(date(first.unwrap_or_default())));
            let reading = Reading {
                start,
                is_confirmed: self.demand_column.is_some(),
            };
            forecast.workloads = all;
            let factors = reading.divide(
                &sheet,
                Load::of(model, None)?.own(),
                &mut forecast.workloads,
                &mut warnings,
            );
            forecast.file = Some(ForecastFile {
                name: file.display().to_string(),
                sheet: sheet.sheet.clone(),
                total: sheet.total.as_ref().map(source),
                column: columns.iter().map(|it| &it.column).unique().join(", "),
                factors: factors.map_err(|error| error.in_file(file))?,
            });
        } else if self.demand_column.is_some() || self.demand_sheet.is_some() {
            let key = if self.demand_sheet.is_some() {
                "demand_sheet"
            } else {
                "demand_column"
            };
            return Err(
                Error::input("it names a part of a forecast; give that with `--demand`")
                    .of_key(key),
            );
        }
        if let Some((_, text)) = &plan.growth {
            forecast.workloads =
                growing(text, model).map_err(|why| Error::input(why).of_key("growth"))?;
        }
        if forecast
            .workloads
            .iter()
            .all(|it| it.growth.is_none() && it.factors.is_none())
        {
            forecast.workloads.clear();
        } else if let Some(other) = model.workloads.iter().find(|it| {
            matches!(
                it.source,
                Source::Renewal(_) | Source::Mmpp(_) | Source::Times(_)
            )
        }) {
            let why = format!(
                "workloads can have forecasts of their own only if all arrivals are `poisson` or `deterministic`, and those of `{}` are not",
                other.name
            );
            return Err(Error::input(why)
                .help("change its arrivals, or give one forecast for all workloads"));
        }
        if plan.growth.is_some() || !self.peak.is_empty() {
            plan.start = plan.start.or_else(current_month);
        }
        for text in &self.peak {
            Load::of(model, None)?;
            let found = peak(text, plan.start, &forecast);
            forecast.peaks.push(
                found.map_err(|why| Error::input(format!("`{text}`: {why}")).of_key("peak"))?,
            );
        }
        plan.forecast = forecast;
        if plan.highest_demand() > MAX_FACTOR && !self.peak.is_empty() {
            return Err(Error::input(format!(
                "the demand may be at most {MAX_FACTOR} times the model's load"
            ))
            .of_key("peak"));
        }
        Ok(warnings.into_iter().unique().collect())
    }
}

/// The workloads that have a rate, so far without forecasts.
fn rated(model: &Model) -> Vec<WorkloadForecast> {
    let each = model.workloads.iter().filter_map(|workload| {
        Some(WorkloadForecast {
            name: workload.name.clone(),
            load: workload.source.rate()?,
            growth: None,
            factors: None,
            column: None,
        })
    });
    each.collect()
}

/// The same with the growth rates that a text gives them.
fn growing(text: &str, model: &Model) -> Result<Vec<WorkloadForecast>, String> {
    let (mut all, rates) = (rated(model), growth_rates(text)?);
    if let Some(name) = rates.iter().map(|(name, _)| name).duplicates().next() {
        let whose = name.map_or("all workloads".to_owned(), |name| format!("`{name}`"));
        return Err(format!("it has two rates for {whose}; keep one"));
    }
    let names = all.iter().map(|it| &it.name).join("`, `");
    for (name, growth) in rates
        .into_iter()
        .filter_map(|(name, growth)| Some((name?, growth)))
    {
        let own = all.iter_mut().find(|it| it.name == name);
        let why = || format!("the model has no workload `{name}` with a rate; it has `{names}`");
        own.ok_or_else(why)?.growth = Some(growth);
    }
    Ok(all)
}

fn source(demand: &Demand) -> ForecastColumn {
    ForecastColumn {
        name: demand.column.clone(),
        unit: demand
            .unit
            .map_or("multiples of today's peak".to_owned(), |unit| {
                unit.to_string()
            }),
    }
}

/// Turns the columns of a forecast into multiples of the model's load.
#[derive(Clone, Copy)]
struct Reading {
    start: u32,
    /// Whether the user has named the column.
    is_confirmed: bool,
}

impl Reading {
    /// Gives the `workloads` their own forecasts. Returns the factors of the others, which share what is left of a total.
    fn divide(
        self,
        sheet: &forecast::Forecast,
        own: f64,
        workloads: &mut [WorkloadForecast],
        warnings: &mut Vec<String>,
    ) -> Result<Vec<f64>, Error> {
        let columns = sheet
            .by_workload
            .iter()
            .map(|(_, own)| own)
            .chain(&sheet.total);
        let lasts = columns
            .filter_map(|it| it.months.last())
            .minmax_by_key(|row| row.month);
        if let Some((early, late)) = lasts.into_option().filter(|(a, b)| a.month != b.month) {
            let why = format!(
                "this forecast ends in {}, but another goes on until {}",
                date(early.month),
                date(late.month)
            );
            return Err(Error::input(why)
                .at_line(early.line as usize)
                .help("give each workload a demand for the last month"));
        }
        let (mut today, mut taken) = (own, Vec::new());
        for workload in workloads {
            if let Some((name, demand)) = sheet
                .by_workload
                .iter()
                .find(|(name, _)| *name == workload.name)
            {
                let whose = format!(" of `{name}`");
                let found = factors(
                    self.rows(demand, workload.load)?,
                    (self.start, workload.load),
                    &whose,
                    warnings,
                )?;
                today -= workload.load;
                taken.resize(found.len(), 0.0);
                for (sum, factor) in taken.iter_mut().zip(&found) {
                    *sum += factor * workload.load;
                }
                (workload.factors, workload.column) = (Some(found), Some(source(demand)));
            }
        }
        let Some(total) = &sheet.total else {
            return Ok(vec![1.0; taken.len()]);
        };
        let totals = factors(self.rows(total, own)?, (self.start, own), "", warnings)?;
        if taken.is_empty() {
            return Ok(totals);
        }
        let rest = Vec::from_iter(
            totals
                .iter()
                .zip(taken)
                .map(|(total, taken)| (total * own - taken) / today),
        );
        match rest.iter().position(|factor| *factor <= 0.0) {
            Some(month) => Err(Error::input(format!(
                "in {}, the total leaves nothing for the other workloads",
                date(self.start + month as u32)
            ))
            .at_line(total.months[0].line as usize)
            .help("give each workload a column of its own")),
            None => Ok(rest),
        }
    }

    /// In requests per second, where the model has its `own`.
    fn rows(self, demand: &Demand, own: f64) -> Result<Vec<Row>, Error> {
        let mut rows = demand.months.clone();
        let Some(unit) = demand.unit else {
            rows.iter_mut().for_each(|row| row.load *= own);
            return Ok(rows);
        };
        let Row { line, load, .. } = rows[0];
        if unit.period_s.is_none()
            && !self.is_confirmed
            && differs(load / own, MAX_FACTOR_WITHOUT_UNIT)
        {
            let why = format!(
                "the column `{}` has no unit, and its {load} is far from the model's {own:.1} req/s",
                demand.column
            );
            let help = "add the unit to its heading, as in `peak req/min`; or name it with `--demand-column` if it is in req/s";
            return Err(Error::input(why).at_line(line as usize).help(help));
        }
        Ok(rows)
    }
}

fn differs(factor: f64, times: f64) -> bool {
    factor.max(factor.recip()) > times
}

fn margin(text: &str) -> Result<f64, Error> {
    let percent = text
        .trim()
        .strip_suffix('%')
        .and_then(|number| number.trim().parse::<f64>().ok());
    let why = || {
        Error::input(format!(
            "must be a share from `0%` to `100%`, such as `20%`, not `{text}`"
        ))
        .of_key("margin")
    };
    Ok(percent
        .filter(|percent| (0.0..=100.0).contains(percent))
        .ok_or_else(why)?
        / 100.0)
}

/// The position of its month, and its factor.
fn peak(text: &str, start: Option<Month>, forecast: &Forecast) -> Result<(usize, f64), String> {
    let read = || {
        let (month, factor) = text.split_once('=')?;
        let factor = factor
            .trim()
            .strip_suffix(['x', 'X', '×'])?
            .parse::<f64>()
            .ok();
        month
            .trim()
            .parse::<Month>()
            .ok()
            .zip(factor.filter(|factor| *factor > 1.0))
    };
    let (month, factor) =
        read().ok_or("write a month and a factor above 1, such as `2028-02=3x`")?;
    let start = start.ok_or("a peak needs the month of `start`")?;
    let count = forecast
        .file
        .as_ref()
        .map_or(MAX_MONTHS, |file| file.factors.len() as u32);
    let at = number(month)
        .checked_sub(number(start))
        .filter(|at| *at < count);
    let at = at.ok_or_else(|| {
        format!(
            "its month must be from {start} to {}",
            start.after(f64::from(count - 1))
        )
    })? as usize;
    if forecast.peaks.iter().any(|(other, _)| *other == at) {
        return Err("that month has a peak already; keep the higher one".to_owned());
    }
    Ok((at, factor))
}

/// From the `start` on, as multiples of the model's `own` load. Missing months lie on a straight line.
fn factors(
    mut rows: Vec<Row>,
    (start, own): (u32, f64),
    whose: &str,
    warnings: &mut Vec<String>,
) -> Result<Vec<f64>, Error> {
    let last = rows[rows.len() - 1];
    if !(start + 1..=start + MAX_MONTHS).contains(&last.month) {
        let why = format!(
            "the forecast ends in {}, but must end 1 to {MAX_MONTHS} months after the start in {}",
            date(last.month),
            date(start)
        );
        return Err(Error::input(why)
            .at_line(last.line as usize)
            .help("change its months, or give the month in which the plan begins as `--start`"));
    }
    if let Some(Row { line, load, .. }) = rows
        .iter()
        .find(|row| row.month >= start && differs(row.load / own, MAX_FACTOR))
    {
        let why = format!(
            "a demand{whose} of {load} req/s differs from the model's {own:.1} by over {MAX_FACTOR} times"
        );
        return Err(Error::input(why)
            .at_line(*line as usize)
            .help("give the peak of each month in requests per second, and not its total"));
    }
    let missing = (start..last.month)
        .filter(|month| rows.iter().all(|row| row.month != *month))
        .count();
    warnings.extend((missing > 0).then(|| {
        format!("the forecast{whose} lacks {missing} of its months; they were interpolated")
    }));
    warnings.extend(
        (rows[0].month < start)
            .then(|| format!("the forecast's months before {} are left out", date(start))),
    );
    if start < rows[0].month {
        rows.insert(
            0,
            Row {
                line: 0,
                month: start,
                load: own,
            },
        );
    }
    let between = |(from, to): (Row, Row)| {
        let slope = (to.load - from.load) / f64::from(to.month - from.month);
        (from.month.max(start)..to.month)
            .map(move |month| from.load + slope * f64::from(month - from.month))
    };
    let loads = Vec::from_iter(
        rows.windows(2)
            .map(|pair| (pair[0], pair[1]))
            .flat_map(between)
            .chain([last.load]),
    );
    if differs(loads[0] / own, SURPRISING) {
        warnings.push(format!("the forecast{whose} begins with {:.1} req/s, but the model's peak is {own:.1}; check its unit", loads[0]));
    }
    Ok(loads.into_iter().map(|load| load / own).collect())
}

fn number(month: Month) -> u32 {
    let text = month.to_string();
    let numbers = text.split('-').filter_map(|part| part.parse().ok());
    let (year, month): (u32, u32) = numbers
        .collect_tuple()
        .expect("a month is written as two numbers");
    12 * year + month - 1
}

fn date(number: u32) -> Month {
    format!("{}-{}", number / 12, number % 12 + 1)
        .parse()
        .expect("its year has four digits")
}

/// Without a clock, only the user can tell.
#[cfg(not(feature = "files"))]
fn current_month() -> Option<Month> {
    None
}

/// In UTC.
#[cfg(feature = "files")]
#[allow(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "it only names the months of a result"
)]
fn current_month() -> Option<Month> {
    use chrono::Datelike;
    let seconds = std::time::UNIX_EPOCH.elapsed().ok()?.as_secs();
    let now = chrono::DateTime::from_timestamp(seconds.try_into().ok()?, 0)?;
    format!("{}-{}", now.year(), now.month()).parse().ok()
}
