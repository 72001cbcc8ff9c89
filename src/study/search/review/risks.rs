//! What single faults cost in a year, as `weakest` ranks them, and which of them a change is tried on.

use super::proposal::{Kind as Does, Proposal};
use super::setup::Setup;
use crate::catalogue::{Entry, Kind, Scope, catalogue};
use crate::weakest::{Weakest, WeakestOutcome, WeakestPlan, weakest};
use itertools::Itertools;
use model::{Loaded, ServiceId};
use record::error::StudyError;
use sorted::{Order, SortedMap};
use trials::effort::Depth;

/// The share of the usual effort of `weakest` that the ranking gets. It is enough to try the likeliest faults once.
const EFFORT: f64 = 0.1;
/// A change is tried on at most so many classes, which have this share of the minutes that it might save.
const MAX_CLASSES: usize = 16;
const MOST: f64 = 0.9;
/// A class with less than this share of all minutes is not worth its runs.
const MIN_SHARE: f64 = 0.04;

/// The ranking of the model as it is; `None` if it fails without any fault, or has turned all off. After a stop, a
/// warning has the worst so far.
pub(super) fn risks(
    setup: &Setup<'_>,
    warnings: &mut Vec<String>,
) -> Result<Option<Weakest>, StudyError> {
    let Some(loaded) = setup.bench.loaded(&[]) else {
        return Ok(None);
    };
    let plan = WeakestPlan {
        // With less, not even the single faults of a small model are all tried.
        effort: EFFORT * setup.effort.max(1.0),
        stage: Some(setup.stage_of(&loaded, &[])),
        depth: Depth::BROAD,
        max_faults: 1,
        as_assumed: true,
        ..WeakestPlan::default()
    };
    let (bench, mut file) = (&setup.bench, setup.file);
    file.sets = &bench.sets;
    let mut found = match weakest(bench.template, &loaded, file, &plan, bench.progress) {
        Err(StudyError::NoFaults { .. }) => return Ok(None),
        other => other?,
    };
    bench.count(0, found.violations);
    if bench.progress.is_stopped() && !found.weaknesses.is_empty() {
        let worst = found
            .groups()
            .iter()
            .take(3)
            .map(|it| &it[0].name)
            .join(", ");
        let minutes = found.bad_minutes_per_year;
        warnings.push(format!(
            "the risks so far cost {minutes:.0} minutes of downtime a year; the worst: {worst}"
        ));
    }
    bench.progress.go_on()?;
    if setup.is_derived {
        found.drop_budgets();
    }
    Ok((found.outcome != WeakestOutcome::MissedWithoutFaults).then_some(found))
}

/// Faults that stay the same thing when a model gets more instances: those of one kind, at all places of one kind.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Class {
    kind: Kind,
    scope: Option<Scope>,
    service: Option<ServiceId>,
    /// The name, if it is one of the model's own faults.
    name: Option<String>,
}

impl Class {
    pub(super) fn of(entry: &Entry) -> Self {
        let name = (entry.kind == Kind::Own).then(|| entry.label());
        Self {
            kind: entry.kind,
            scope: entry.scope,
            service: entry.service,
            name,
        }
    }

    /// Whether a change may make these faults cost less, or more.
    fn feels(&self, change: &Proposal) -> bool {
        match change.kind {
            Does::Rollback => self.kind == Kind::BadPush,
            Does::Timeout => matches!(self.kind, Kind::Silent | Kind::Slow),
            Does::Fallback(service) => self.service.is_none_or(|own| own == service),
            _ => self.kind != Kind::BadPush && self.scope != Some(Scope::Dependency),
        }
    }
}

/// The first of some classes that together have a `share` of their minutes, but at `most` so many.
pub(super) fn costliest<'c>(
    classes: impl Iterator<Item = &'c (Class, f64)> + Clone,
    (share, most): (f64, usize),
) -> impl Iterator<Item = &'c (Class, f64)> {
    let mut left = share * classes.clone().map(|(_, minutes)| minutes).sum::<f64>();
    classes.take(most).take_while(move |(_, minutes)| {
        let is_needed = left > 0.0;
        left -= minutes;
        is_needed
    })
}

/// The classes that cost anything, with their bad minutes a year, the most costly first.
pub(super) struct Classes(pub(super) Vec<(Class, f64)>);

impl Classes {
    pub(super) fn of(setup: &Setup<'_>, risks: &Weakest) -> Self {
        let minutes = |name: &str| risks.budgets.first()?.by_name.get(name);
        let mut sums = SortedMap::new();
        for entry in catalogue(setup.own, &|_, _| true) {
            *sums.entry(Class::of(&entry)).or_insert(0.0) +=
                minutes(&entry.label()).unwrap_or(&0.0);
        }
        let least = MIN_SHARE * sums.values().sum::<f64>();
        let mut all = Vec::from_iter(sums.into_iter().filter(|(_, minutes)| *minutes > least));
        all.order_by(|a, b| b.1.total_cmp(&a.1));
        Self(all)
    }

    /// The classes on which a change is tried.
    pub(super) fn for_change(&self, change: &Proposal) -> Vec<Class> {
        let felt = self.0.iter().filter(|(class, _)| class.feels(change));
        let most = costliest(felt, (MOST, MAX_CLASSES));
        most.map(|(class, _)| class.clone()).collect()
    }

    /// The services whose faults of some kinds cost anything, the most costly first.
    pub(super) fn services<'m>(
        &self,
        own: &'m Loaded,
        is_wanted: fn(Kind) -> bool,
    ) -> Vec<&'m str> {
        let classes = self.0.iter().filter(|(class, _)| is_wanted(class.kind));
        let services = classes.filter_map(|(class, _)| class.service).unique();
        services.map(|at| &*own.model.services[at].name).collect()
    }
}
