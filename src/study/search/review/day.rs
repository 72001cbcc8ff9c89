//! A load profile by the hour.

use super::profile::{Rates, corners};
use super::ramp::Rise;
use super::setup::Setup;
use super::{Headroom, Ramp};
use crate::rounded;
use clock::{Duration, Instant};
use record::error::StudyError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use trials::peak::at_peak;

const HOUR_S: f64 = 3600.0;
const HOURS: f64 = 24.0;
const MAX_HOURS: f64 = 7.0 * HOURS;

/// A load that varies over the model's run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Day {
    /// The length of each of `hours` in seconds: 3600 for a run of one to seven days, or else a 24th of the run.
    pub hour_s: f64,
    /// Each at its highest load, with everything up.
    pub hours: Vec<Hour>,
    /// The steepest rise of the load; null without any, or without an autoscaler.
    pub ramp: Option<Ramp>,
    /// The same at the horizon, with the planned sizes.
    pub ramp_with_plan: Option<Ramp>,
}

/// An hour at its highest load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Hour {
    /// When it begins.
    pub from_s: f64,
    /// The requests per second.
    pub load: f64,
    /// The instances of all services.
    pub instances: u32,
    /// Those of each service with an autoscaler.
    pub autoscaled: BTreeMap<String, u32>,
    /// The capacity for its mix of requests; null if none was found.
    pub capacity: Option<f64>,
    /// The service with the most utilized resource, if autoscalers were at their maximum.
    pub busiest: Option<String>,
    /// That utilization.
    pub utilization: f64,
}

/// `None` if no rate varies.
pub(super) fn day(setup: &Setup<'_>, headroom: &Headroom) -> Result<Option<Day>, StudyError> {
    let model = &setup.own.model;
    if at_peak(model).is_none() {
        return Ok(None);
    }
    let (seconds, corners) = (model.run.duration.as_secs_f64(), corners(model));
    let (hour_s, count) = match seconds / HOUR_S {
        count @ HOURS..=MAX_HOURS => (HOUR_S, count.round()),
        _ => (seconds / HOURS, HOURS),
    };
    let mut hours = Vec::<(Rates, Hour)>::new();
    for from_s in (0..count as u32).map(|number| hour_s * f64::from(number)) {
        let [from, to] = [from_s, seconds.min(from_s + hour_s)]
            .map(|time| Instant::ZERO + Duration::from_secs_f64(time));
        let ([_, first], [last, _]) = (Rates::around(model, from), Rates::around(model, to));
        let within = corners.iter().filter(|time| from < **time && **time < to);
        let others = within
            .flat_map(|time| Rates::around(model, *time))
            .chain([last]);
        let highest = others.fold(first, |most, rates| {
            if rates.total() > most.total() {
                rates
            } else {
                most
            }
        });
        let found = match hours.iter().find(|(rates, _)| *rates == highest) {
            Some((_, same)) => same.clone(),
            None => hour(setup, headroom, &highest)?,
        };
        hours.push((highest, Hour { from_s, ..found }));
    }
    Ok(Some(Day {
        hour_s,
        hours: hours.into_iter().map(|(_, hour)| hour).collect(),
        ramp: Rise::steepest(setup)?
            .map(|rise| rise.run(setup, 1.0, &[]))
            .transpose()?,
        ramp_with_plan: None,
    }))
}

/// The mix of the peak needs no run. Another one is taken to reach its capacity when its busiest resource is as utilized
/// as the peak's is at the capacity.
fn hour(setup: &Setup<'_>, headroom: &Headroom, rates: &Rates) -> Result<Hour, StudyError> {
    let of_peak = headroom
        .fills
        .iter()
        .map(|fill| &fill.used)
        .filter(|used| used.queue.is_none())
        .max_by(|a, b| a.busy.total_cmp(&b.busy));
    let limit = headroom.limit().filter(|_| !headroom.is_open());
    let (work, busiest, capacity) = match rates.share_of_peak(setup) {
        Some(share) => (
            setup.work.times(share),
            of_peak.map(|used| (used.service.clone(), share * used.busy)),
            limit,
        ),
        None => {
            let (work, own) = rates.measure(setup)?;
            let both = of_peak
                .zip(own.as_ref())
                .filter(|(_, own)| limit.is_some() && own.busy > 0.0);

            let capacity = both.map(|(peak, own)| {
                rounded(rates.total() * headroom.factor() * peak.busy / own.busy)
            });
            (work, own.map(|used| (used.service, used.busy)), capacity)
        }
    };
    let services = setup.model.services.iter().enumerate();
    let counts = services
        .filter(|(id, _)| !setup.model.is_external(*id))
        .map(|(id, service)| (service, work.instances(id, service, 1.0)));
    let autoscaled = counts
        .clone()
        .filter(|(service, _)| service.autoscale.is_some());
    let (busiest, utilization) = busiest.unzip();
    Ok(Hour {
        from_s: 0.0,
        load: rounded(rates.total()),
        instances: counts.map(|(_, count)| count).sum(),
        autoscaled: autoscaled
            .map(|(service, count)| (service.name.clone(), count))
            .collect(),
        capacity,
        busiest,
        utilization: utilization.unwrap_or(0.0),
    })
}
