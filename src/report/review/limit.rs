//! The capacity of today's system under the conditions of the plan. Every title goes by this one.

use super::words::{self, times};
use super::{bottlenecks, dates};
use media::units::{only_if, seconds};
use study::review::{Case, Review};

/// The highest steady load that meets the SLOs, once a loss has been noticed.
pub struct Limit {
    pub load: f64,
    /// If that has only the instances that run today: the load with autoscalers at their maximum.
    pub(super) scaled_out: Option<f64>,
    /// `one zone lost`; `None` with everything up.
    pub(super) loss: Option<String>,
    /// Whether it is only the highest load that was tried.
    pub(super) is_open: bool,
    /// The months until the demand exceeds it. Of the planned one, those until the reserve is lacking.
    pub months: Option<f64>,
}

impl Limit {
    /// `None` if no load meets the SLOs.
    pub(super) fn all_up(record: &Review) -> Option<Self> {
        let headroom = record.headroom.as_ref()?;
        let is_open = headroom.is_open();
        Some(Self {
            load: headroom.limit()?,
            scaled_out: None,
            loss: None,
            is_open,
            months: headroom.months.filter(|_| !is_open),
        })
    }

    /// After the loss that the plan is for, if today's system survives that at some load.
    pub fn planned(record: &Review) -> Option<Self> {
        let all_up = Self::all_up(record)?;
        let has_loss = record
            .plan
            .as_ref()
            .is_none_or(|plan| plan.survives.is_some());
        let running = record.timeline.as_ref().and_then(|it| it.capacity_running);
        let mut limit = match words::main_loss(record).filter(|_| has_loss) {
            Some((loss, lost)) => Self {
                load: running.unwrap_or(loss.capacity),
                scaled_out: running.map(|_| loss.capacity),
                loss: Some(lost),
                is_open: false,
                months: loss.months,
            },
            None => all_up,
        };
        limit.months = bottlenecks::months_of_reserve(record, limit.months);
        Some(limit)
    }

    pub(super) fn case(&self) -> &str {
        self.loss.as_deref().unwrap_or("everything up")
    }

    /// `87.8 req/s`.
    pub(super) fn text(&self) -> String {
        format!(
            "{}{}",
            only_if(self.is_open, "over "),
            words::load(self.load)
        )
    }

    /// Whether the reserve is lacking before the forecast ends.
    pub(super) fn runs_out(&self, record: &Review) -> bool {
        if let Some(loads) = dates::demand(record).filter(|_| record.timeline.is_some()) {
            return self.months.is_some_and(|month| month < loads.len() as f64);
        }
        let loads =
            dates::demand(record).unwrap_or(Vec::from_iter(record.peak().and_then(|row| row.load)));
        !self.is_open && loads.iter().any(|rate| *rate > self.load)
    }

    /// `the reserve runs out in Apr 2027`.
    pub(super) fn reach(&self, record: &Review) -> String {
        let factor = times(self.load / record.peak().and_then(|row| row.load).unwrap_or(self.load));
        match (self.months, dates::demand(record)) {
            (_, Some(loads)) if !self.runs_out(record) => format!(
                "capacity lasts at least to {}",
                dates::month(record, loads.len() - 1)
            ),
            (Some(left), _) => dates::runs_out(record, left),
            (None, _) => format!(
                "capacity is {}{factor} today's peak",
                only_if(self.is_open, "over ")
            ),
        }
    }

    /// The same after the loss that it is for: `with one zone lost, the reserve runs out in Apr 2027`.
    pub(super) fn lasts(&self, record: &Review) -> String {
        // The plan dates the reserve after its own loss, also if that leaves today's system no capacity.
        let planned = record.plan.as_ref().and_then(|plan| plan.survives);
        let planned = planned.filter(|_| self.months.is_some() && self.runs_out(record));
        let loss = self
            .loss
            .clone()
            .or(planned.map(|loss| words::any_lost(loss.name())));
        let loss = loss.map(|lost| format!("with {lost}, "));
        loss.unwrap_or_default() + &self.reach(record)
    }
}

/// The kind of loss that the plan is for, if today's peak is within the capacity after it, but misses the SLOs because the
/// autoscalers had not scaled out.
pub(super) fn lacks_instances(record: &Review) -> Option<Case> {
    let (kind, peak) = (record.plan.as_ref()?.survives?.name(), record.peak()?);
    let cell = peak
        .cells
        .iter()
        .find(|cell| cell.case.name() == kind && !cell.trial.holds)?;
    let loss = record
        .headroom
        .as_ref()?
        .after_loss
        .iter()
        .find(|loss| loss.case == cell.case)?;
    (Some(loss.capacity) > peak.load && words::has_autoscalers(record)).then_some(cell.case)
}

/// What happens between the loss that the plan is for and the state that the capacity is about.
pub(super) fn transition(record: &Review) -> Option<String> {
    if let Some(case) = lacks_instances(record) {
        let outcome = recovery(record, case).map(|outcome| format!(" ({outcome})"));
        return Some(format!(
            "With the instances that run today, a lost {} breaks the SLOs{}. With autoscalers at their maximum, it does not.",
            case.name(),
            outcome.unwrap_or_default()
        ));
    }
    let recovery = record.timeline.as_ref()?.recovery.as_ref()?;
    Some(format!(
        "With {}, today's system takes about {} to recover. The capacity and the plan are for the time after that.",
        words::lost(&recovery.without),
        rough_time(recovery.lasts_s?, f64::ceil)
    ))
}

/// `recovers in about 45 s`, for a loss with which the SLOs are missed at today's peak.
pub(super) fn recovery(record: &Review, case: Case) -> Option<String> {
    let outage = record.outages.iter().find(|outage| outage.case == case)?;
    match outage.lasts_s {
        Some(..=0.0) => None,
        Some(time) => Some(format!("recovers in about {}", rough_time(time, f64::ceil))),
        None => Some(format!(
            "no recovery within {}",
            rough_time(outage.watched_s, f64::floor)
        )),
    }
}

/// Whole seconds, or whole minutes from two on.
fn rough_time(time_s: f64, round: fn(f64) -> f64) -> String {
    let unit_s = if time_s < 120.0 { 1.0 } else { 60.0 };
    seconds(unit_s * round(time_s / unit_s))
}
