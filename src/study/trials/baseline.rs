//! What users get from a model before a search changes it.
//!
//! Latency, capacity and cost can all be bought by failing or degrading requests. So where no SLO limits those shares, a
//! search limits them itself.

use crate::quantity::significant;
use crate::variant::Variant;
use itertools::Itertools;
use measure::key::{Figure, Kind, MetricKey};
use measure::objectives::{Objective, objectives_of};
use model::{Loaded, Model};
use stats::Summary;
use std::collections::BTreeMap;

/// A share without an SLO may get worse by this much. A few runs do not show it more exactly.
pub const TOLERANCE: f64 = 0.01;

/// A fix for a model without any SLO aims at this availability.
pub const DEFAULT_AVAILABILITY: f64 = 0.999;
/// For each request that no longer fails, so many may be degraded: a fallback also replaces responses that were only just in time.
const DEGRADED_PER_FAILURE: f64 = 1.5;
/// A measured share may be off by so many standard errors.
pub(super) const STANDARD_ERRORS: f64 = 2.0;

/// A recovery within this time is within the length of windows and timeouts.
const PROMPT_RECOVERY_S: f64 = 10.0;
/// From this share on, users are told that the baseline's degraded responses are accepted.
const MUCH_DEGRADED: f64 = 0.1;

/// What a model's users get. Until it is measured, no request fails or is degraded.
#[derive(Clone, Debug, Default)]
pub struct Baseline {
    workloads: BTreeMap<String, Shares>,
    /// The limits that do not follow from these shares, by their metrics.
    overrides: BTreeMap<String, Objective>,
    /// The share of the run that a short screen leaves out, in which nothing fails.
    pub left_out: f64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Shares {
    failed: Share,
    degraded: Share,
}

/// A share of a workload's requests, and by how much it may be off.
#[derive(Clone, Copy, Debug, Default)]
struct Share {
    mean: f64,
    noise: f64,
}

impl Shares {
    /// Nothing fails in a workload that has no requests.
    fn of(variant: &Variant<'_>, workload: &str) -> Self {
        let key = |figure| Kind::Workload.key(workload, figure);
        let Some(issued) = variant
            .mean(key(Figure::Issued))
            .filter(|issued| *issued > 0.0)
        else {
            return Self::default();
        };
        let runs = variant.runs.len() as f64;
        let share = |figure, bad: fn(f64) -> f64| {
            let values: Summary = variant
                .values(key(figure))
                .into_iter()
                .flatten()
                .map(bad)
                .collect();
            let mean = values.mean()?;
            let variance = (mean * (1.0 - mean) / issued).max(values.variance().unwrap_or(0.0));
            let noise = STANDARD_ERRORS * (variance / runs).sqrt();
            Some(Share { mean, noise })
        };
        // Without a share, no request has ended.
        let all = Share {
            mean: 1.0,
            noise: 0.0,
        };
        Self {
            failed: share(Figure::Availability, |available| 1.0 - available).unwrap_or(all),
            degraded: share(Figure::Degraded, |degraded| degraded).unwrap_or_default(),
        }
    }
}

impl Baseline {
    pub fn of(variant: &Variant<'_>) -> Self {
        let names = variant
            .model
            .workloads
            .iter()
            .map(|workload| &workload.name);
        Self {
            workloads: names
                .map(|name| (name.clone(), Shares::of(variant, name)))
                .collect(),
            ..Self::default()
        }
    }

    /// The baseline of a search for fixes, which may degrade responses or shed a workload that matters less, and names that as its price.
    pub fn for_fixes(today: &Variant<'_>) -> Self {
        let (model, mut baseline) = (&today.model, Self::of(today));
        baseline.lift(model, |limit| !limit.is_least());
        let (objectives, publishers) = (objectives_of(model), model.publishers());
        for (id, workload) in model.workloads.iter().enumerate() {
            let places_orders = model
                .orders
                .as_ref()
                .is_some_and(|orders| orders.workload == id);
            let has_slo = objectives.iter().any(|slo| slo.workload == workload.name)
                || places_orders && !model.slo.completion.is_empty();
            let floor = if model
                .workloads
                .iter()
                .any(|other| other.priority < workload.priority)
            {
                0.0
            } else if objectives.is_empty() {
                DEFAULT_AVAILABILITY
            } else if has_slo {
                continue;
            } else if model
                .slo
                .queues
                .iter()
                .any(|(queue, _)| publishers[*queue] == [id])
            {
                // A queue must not meet its SLOs by refusing most of its messages.
                (1.0 - baseline.workloads[&workload.name].failed.mean) / 2.0
            } else {
                0.0
            };
            baseline.set(Objective::of(Figure::Availability.of(workload), floor));
        }
        baseline
    }

    /// Replaces the limit of a share or of a harm.
    pub fn set(&mut self, limit: Objective) {
        self.overrides.insert(limit.metric(), limit);
    }

    /// Lifts the limits of some shares.
    pub fn lift(&mut self, model: &Model, is_free: impl Fn(&Objective) -> bool) {
        for workload in &model.workloads {
            let any = [(Figure::Availability, 0.0), (Figure::Degraded, 1.0)];
            let any = any.map(|(figure, target)| Objective::of(figure.of(workload), target));
            any.into_iter()
                .filter(&is_free)
                .for_each(|limit| self.set(limit));
        }
    }

    /// Whether requests fail that no SLO of this model limits.
    pub(crate) fn has_unlimited_failures(&self, model: &Model) -> bool {
        self.with_floor(model).any(|name| {
            self.workloads
                .get(&name)
                .is_some_and(|own| own.failed.mean > 0.0)
        })
    }

    /// Accepts only the failures that also happen at a lower load. Returns whether those are clearly fewer.
    pub(crate) fn keep_failures_of(&mut self, lower_load: &Variant<'_>) -> bool {
        let mut are_fewer = false;
        for (name, Shares { failed, .. }) in &mut self.workloads {
            let lower = Shares::of(lower_load, name).failed;
            if lower.mean + lower.noise < failed.mean - failed.noise || lower.mean == 0.0 {
                are_fewer |= failed.mean > 0.0;
                *failed = lower;
            }
        }
        are_fewer
    }

    /// The limits of a changed model beside its SLOs. Requests that no longer fail in its runs may be degraded instead.
    pub fn limits(&self, changed: &Variant<'_>) -> Vec<Objective> {
        self.limits_of(&changed.model, |metric| changed.mean(metric))
    }

    /// The same for a model whose metrics have these means, as far as they are known.
    pub fn limits_of(
        &self,
        model: &Model,
        mean: impl Fn(MetricKey<'_>) -> Option<f64>,
    ) -> Vec<Objective> {
        let mut limits = Vec::from_iter(
            self.overrides
                .values()
                .filter(|limit| limit.harm().is_some())
                .cloned(),
        );
        for (id, workload) in model.workloads.iter().enumerate() {
            let (name, slo) = (&workload.name, model.slo.of_workload(id));
            let Shares { failed, degraded } = self.workloads.get(name).copied().unwrap_or_default();
            let saved = mean(Figure::Availability.of(workload)).map_or(0.0, |available| {
                (failed.mean - (1.0 - available) * (1.0 - self.left_out)).max(0.0)
            });
            for (figure, stated, usual) in [
                (
                    Figure::Availability,
                    slo.availability,
                    failed.mean + failed.noise,
                ),
                (
                    Figure::Degraded,
                    slo.degraded,
                    degraded.mean + degraded.noise + DEGRADED_PER_FAILURE * saved,
                ),
            ] {
                let mut limit = Objective::of(figure.of(workload), 0.0);
                let own = self
                    .overrides
                    .get(&limit.metric())
                    .map(|own| own.bad_share(own.target));
                let allowed = own.unwrap_or(usual + TOLERANCE) / (1.0 - self.left_out);
                limit.target = (limit.bad_share(allowed.min(1.0)) * 1e3).round() / 1e3;
                limits.extend((stated.is_none() && own != Some(1.0)).then_some(limit));
            }
        }
        limits
    }

    /// The workloads whose availability only the baseline limits.
    fn with_floor(&self, model: &Model) -> impl Iterator<Item = String> {
        let floors = self
            .limits_of(model, |_| None)
            .into_iter()
            .filter(Objective::is_least);
        floors.map(|floor| floor.workload)
    }

    /// What users should know of the limits for this model.
    pub fn notes(&self, model: &Model) -> Vec<String> {
        let floor = "in a workload without an availability SLO, at most 1 % of the requests may fail beyond those that fail at a low load; set your own limit with `slo.availability`";
        let mut workloads = model.workloads.iter().enumerate();
        let lax = workloads.find(|(id, workload)| {
            let own = self.workloads.get(&workload.name);
            model.slo.of_workload(*id).degraded.is_none()
                && own.is_some_and(|own| own.degraded.mean > MUCH_DEGRADED)
        });
        let lax = lax.map(|(_, workload)| format!("many responses of `{}` are degraded in the baseline, and may stay so; limit them with `slo.degraded`", workload.name));
        self.with_floor(model)
            .take(1)
            .map(|_| floor.to_owned())
            .chain(lax)
            .collect()
    }
}

/// The warnings that `check` has for a model. Advice must not add one.
pub struct KnownWarnings(Vec<String>);

impl KnownWarnings {
    pub fn of(today: &Loaded) -> Self {
        Self(model::lint(today).iter().map(place).collect())
    }

    /// The message of a warning that only the changed model has.
    pub fn added_in(&self, changed: &Loaded) -> Option<String> {
        let mut known = self.0.clone();
        let added = model::lint(changed).into_iter().find(|warning| {
            let same = known.iter().position(|own| *own == place(warning));
            // An endpoint that is no longer called does no harm.
            let is_unused = matches!(
                Vec::from_iter(warning.key().split('.'))[..],
                ["services", _, "endpoints", _]
            );

            same.map(|at| known.remove(at)).is_none() && !is_unused
        });
        added.map(|warning| warning.message().to_owned())
    }
}

/// The key of a warning without its positions, which an added layer or step moves.
fn place(warning: &model::Diagnostic) -> String {
    let mut keys = warning
        .key()
        .split('.')
        .filter(|key| key.parse::<usize>().is_err());
    keys.join(".")
}

/// The damage of a model's faults that outlasts them, or spreads to other requests.
pub struct Cascade {
    /// That of the slowest workload or queue; `None` if one does not recover in every replication.
    pub recovery_s: Option<f64>,
    collateral: Option<f64>,
}

impl Cascade {
    /// The variant must have the metrics of cascades.
    pub fn of(variant: &Variant<'_>) -> Self {
        let shares = variant
            .metrics()
            .iter()
            .filter(|metric| metric.is_recovered());
        let mut times = shares.filter_map(|metric| {
            let always = variant.mean(metric.key())? == 1.0;
            Some(
                variant
                    .mean(metric.key().with(Figure::TimeToRecover))
                    .filter(|_| always),
            )
        });
        Self {
            recovery_s: times.try_fold(0.0, |longest: f64, ms| Some(longest.max(ms? / 1e3))),
            collateral: variant.mean(Kind::Cascade.key("", Figure::Collateral)),
        }
    }

    pub fn outlasts(&self) -> bool {
        self.recovery_s.is_none_or(|time| time > PROMPT_RECOVERY_S)
    }

    pub fn exists(&self) -> bool {
        self.outlasts() || self.collateral > Some(TOLERANCE)
    }
}

/// A share in percent, with enough digits to tell it from all.
pub fn percent(share: f64) -> f64 {
    significant(100.0 * share, if share > 0.99 { 3 } else { 2 })
}
