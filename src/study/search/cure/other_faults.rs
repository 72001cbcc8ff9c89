//! The price of a fix under the standard faults of the services that it changes, which `compare --under-faults` has, too.

use super::trial::{Entry, Trial};
use crate::StudyError;
use crate::measure::objectives::Verdict;
use crate::measure::sample::ERROR;
use crate::search::catalogue::faults_of_service;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::regression::{Regression, Rules, Worse, regressions};
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::Set;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry::{Occupied, Vacant};

/// A fix for more services is tried at its first ones.
const MAX_SERVICES: usize = 2;
/// A price that the incident shows is named again if another fault makes it so many times as high.
const MUCH_WORSE: f64 = 2.0;

/// Tries fixes under faults, and keeps today's runs for the next one.
pub(super) struct OtherFaults<'t, 'a> {
    trial: &'t Trial<'a>,
    /// By the name of a fault.
    today: BTreeMap<String, Option<Variant<'a>>>,
}

impl<'t, 'a> OtherFaults<'t, 'a> {
    pub(super) fn new(trial: &'t Trial<'a>) -> Self {
        let today = BTreeMap::new();
        Self { trial, today }
    }

    /// Adds the worst of what gets worse to the drawbacks of a fix, unless its incident already shows that. More hardware makes no fault worse.
    pub(super) fn try_on(&mut self, entry: &mut Entry<'_>) -> Result<(), StudyError> {
        let fix = &mut entry.change;
        let (loaded, sets) = (self.trial.loaded, fix.change.sets_without_luck());
        let levers = fix.change.levers().filter(|_| fix.hardware == 0.0);
        let places = levers.flat_map(|lever| &lever.places).unique();
        let services = places.filter_map(|place| {
            loaded
                .model
                .services
                .iter()
                .position(|it| it.name == *place)
        });
        let faults = services
            .take(MAX_SERVICES)
            .flat_map(|service| faults_of_service(loaded, service));
        let is_news = |worse: &Regression| {
            let mut known = fix.regressions.iter();
            !worse.is_offset
                && !known.any(|it| {
                    (it.kind, &it.subject) == (worse.kind, &worse.subject)
                        && MUCH_WORSE * it.after > worse.after
                })
        };
        let mut found = Vec::new();
        for (name, fault) in faults {
            let today = match self.today.entry(name.clone()) {
                Occupied(known) => known.into_mut(),
                Vacant(place) => place.insert(run(self.trial, &[], &fault)?),
            };
            let (Some(today), Some(changed)) = (today, run(self.trial, &sets, &fault)?) else {
                continue;
            };
            let is_met = |runs: &Variant<'_>| runs.judge(&[], ERROR).holds();
            let breaks_an_slo =
                is_met(today) && changed.judge(&[], ERROR).verdict == Verdict::Missed;
            let worse = regressions(today, &changed, Rules::AS_WRITTEN).into_iter();
            found.extend(worse.filter(is_news).map(|worse| {
                let is_lasting = matches!(worse.kind, Worse::LostMessages | Worse::WrongOrders);
                (
                    breaks_an_slo || is_lasting,
                    worse.after - worse.before,
                    format!("in `{name}`, {worse}"),
                )
            }));
        }
        let worst = found
            .into_iter()
            .max_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
        if let Some((does_harm, _, words)) = worst {
            fix.does_harm = does_harm;
            fix.cure.drawbacks.insert(0, words);
        }
        Ok(())
    }
}

/// `None` if the fix does not fit the model with that fault, or a run explodes.
fn run<'a>(
    trial: &Trial<'a>,
    fix: &[Set],
    fault: &[Set],
) -> Result<Option<Variant<'a>>, StudyError> {
    let Some(model) = trial.bench.model(&[fix, fault].concat()) else {
        return Ok(None);
    };
    let outcome = trial
        .bench
        .test_model(model, &Conditions::default(), Effort::exactly(2))?;
    Ok(Some(outcome.variant).filter(Variant::is_finished))
}
