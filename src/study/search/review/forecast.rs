//! The demand of each month, as a multiple of the model's peak.

use super::{Growth, ReviewPlan};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The months ahead that a review looks, unless a forecast or a peak says otherwise.
pub(super) const HORIZON_MONTHS: usize = 12;
/// Without any forecast, it looks at this multiple of the peak.
const MORE: f64 = 1.5;
/// The usual reserve. Short runs tell a capacity only to about so much.
const MARGIN: f64 = 0.05;

/// What is known of the demand besides a growth rate. Months count from the review's start.
#[derive(Clone, Debug, Default)]
pub struct Forecast {
    /// The user's own forecast.
    pub file: Option<ForecastFile>,
    /// Months whose demand is multiplied by a factor.
    pub peaks: Vec<(usize, f64)>,
    /// The reserve, as a share of the demand.
    pub margin: Option<f64>,
    /// If any workload has a forecast of its own: all that have a rate, in the order of the model.
    pub workloads: Vec<WorkloadForecast>,
}

/// A workload. Without a `growth` or `factors`, it follows the growth rate or the file of the review.
#[derive(Clone, Debug)]
pub struct WorkloadForecast {
    /// Its name.
    pub name: String,
    /// Its requests per second at today's peak.
    pub load: f64,
    /// Its own growth rate.
    pub growth: Option<Growth>,
    /// Its own multiples of that peak, for each month of the file.
    pub factors: Option<Vec<f64>>,
    /// Where the file has these.
    pub column: Option<ForecastColumn>,
}

/// A column of a forecast, or a row if its months run across.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ForecastColumn {
    /// Its heading, or its number.
    pub name: String,
    /// The unit in which its numbers were read, such as `req/min`.
    pub unit: String,
}

/// What was read of a user's forecast.
#[derive(Clone, Debug)]
pub struct ForecastFile {
    /// The name of the file.
    pub name: String,
    /// That of the sheet, if the file is a workbook.
    pub sheet: Option<String>,
    /// The column with the total demand; `None` if only workloads have columns.
    pub total: Option<ForecastColumn>,
    /// The headings or the numbers of all columns that were read.
    pub column: String,
    /// The multiples of the model's peak that it has for each month.
    pub factors: Vec<f64>,
}

impl Forecast {
    pub(super) fn margin(&self) -> f64 {
        self.margin.unwrap_or(MARGIN)
    }

    pub(super) fn peak(&self, month: usize) -> Option<f64> {
        self.peaks
            .iter()
            .find(|(own, _)| *own == month)
            .map(|(_, factor)| *factor)
    }
}

impl ReviewPlan {
    /// The highest demand of any month, as a multiple of the model's load.
    pub fn highest_demand(&self) -> f64 {
        self.demand().into_iter().fold(0.0, f64::max)
    }

    fn rate(&self) -> Option<Growth> {
        self.growth.as_ref().map(|(growth, _)| *growth)
    }

    pub(super) fn is_dated(&self) -> bool {
        self.growth.is_some() || self.forecast.file.is_some() || !self.forecast.peaks.is_empty()
    }

    /// From the start to the horizon: the sum of all workloads.
    pub(super) fn demand(&self) -> Vec<f64> {
        let (workloads, mut sums) = (&self.forecast.workloads, self.demand_of(None));
        if !workloads.is_empty() {
            let today: f64 = workloads.iter().map(|it| it.load).sum();
            sums.fill(0.0);
            for workload in workloads {
                for (sum, factor) in sums.iter_mut().zip(self.demand_of(Some(workload))) {
                    *sum += factor * workload.load / today;
                }
            }
        }
        sums
    }

    /// By month and workload: its share of all requests, as a multiple of today's. A month is empty if all grow alike.
    pub(super) fn mixes(&self) -> Vec<Vec<f64>> {
        let each = Vec::from_iter(
            self.forecast
                .workloads
                .iter()
                .map(|it| self.demand_of(Some(it))),
        );
        let months = self.demand().into_iter().enumerate();
        months
            .map(|(month, all)| each.iter().map(|own| own[month] / all).collect())
            .collect()
    }

    /// From the start to the horizon, which lies after the last peak unless a file ends with it.
    pub(super) fn demand_of(&self, workload: Option<&WorkloadForecast>) -> Vec<f64> {
        let rate = workload.and_then(|it| it.growth).or(self.rate());
        let Forecast { file, peaks, .. } = &self.forecast;
        let horizon = peaks
            .iter()
            .map(|(month, _)| month + 1)
            .fold(HORIZON_MONTHS, usize::max);
        let usual = match file {
            _ if !self.is_dated() => vec![1.0, MORE],
            Some(file) => workload
                .and_then(|it| it.factors.as_ref())
                .unwrap_or(&file.factors)
                .clone(),
            None => (0..=horizon)
                .map(|month| rate.map_or(1.0, |growth| growth.after(month as f64)))
                .collect(),
        };
        usual
            .into_iter()
            .enumerate()
            .map(|(month, factor)| factor * self.forecast.peak(month).unwrap_or(1.0))
            .collect()
    }

    /// The months until the demand exceeds a multiple of the peak; `None` if it never does. Growth goes on after the horizon.
    pub(super) fn months_until(&self, factor: f64) -> Option<f64> {
        let first = self
            .demand()
            .iter()
            .position(|own| *own > factor)
            .filter(|_| self.is_dated());
        let rate = self.rate().filter(|_| self.forecast.workloads.is_empty());
        let by_growth = rate.and_then(|growth| growth.months_until(factor));
        first
            .map(|month| month as f64)
            .into_iter()
            .chain(by_growth)
            .reduce(f64::min)
    }
}
