//! Tries more of each resource a little above the capacity, that of the bottleneck first.

use super::Capacity;
use super::case::BEYOND;
use super::question::CapacityQuestion;
use crate::advice::{Advice, settings};
use crate::bottleneck::resources;
use crate::cure::{Budget, Change, Fixer, Leads, Lever, Outcome, Search};
use crate::rounded;
use clock::Duration;
use measure::wanted::Wanted;
use model::{Set, Template};
use record::bottleneck::{Relief, Resource};
use record::error::StudyError;
use trials::bench::Bench;
use trials::conditions::{Conditions, LoadLevel};
use trials::effort::Effort;
use trials::times::Times;

const BUDGET: Budget = Budget {
    usual: 2_000_000,
    most: 6_000_000,
};

impl CapacityQuestion<'_> {
    /// Adds the [`Relief`] to the bottleneck of the complete system, which is the template with these sets.
    ///
    /// Nothing changes if no single resource is enough. After a stop, the record says so.
    ///
    /// # Errors
    /// Only those of any run.
    pub fn relieve(
        &self,
        record: &mut Capacity,
        template: &Template,
        sets: &[Set],
    ) -> Result<(), StudyError> {
        let mut bench = Bench::new(template, sets, Some(record.seed), self.bench.progress);
        bench.baseline = self.bench.baseline.clone();
        let result = fill(record, &bench, self);
        record.violations += bench.violations();
        if let Err(StudyError::Stopped) = result {
            record
                .stopped
                .get_or_insert(self.bench.progress.why_stopped());
            return Ok(());
        }
        result
    }
}

fn fill(
    record: &mut Capacity,
    bench: &Bench<'_>,
    question: &CapacityQuestion<'_>,
) -> Result<(), StudyError> {
    let case = &mut record.cases[0];
    let (Some(high), Some(proposed), Some(today)) =
        (case.high, &mut case.bottleneck, bench.loaded(&[]))
    else {
        return Ok(());
    };
    let rate = rounded(case.estimate.map_or(high, |it| high.max(BEYOND * it)));
    let times = Times::given(
        Times::of(&question.prepared(today.model.clone())?).warmup,
        Duration::from_secs_f64(record.simulated_s),
    );
    let conditions = Conditions::default()
        .at(LoadLevel::Rate(question.plan.workload.clone(), rate))
        .lasting(times);
    let harm = |sets: &[Set], effort| {
        let Some(model) = bench.model(sets) else {
            return Ok(None);
        };
        let model = question.prepared(model)?;

        Ok(Some(
            bench
                .test_model(model, &conditions, effort)?
                .judgement
                .harm(),
        ))
    };
    let measure = |sets: &[Set]| Ok(harm(sets, Effort::SCREEN)?.map(Outcome::of));
    let mut leads = Leads::default();
    leads.name_bottleneck(proposed);
    leads.add_all_parts(&today.model);
    let is_resource = |lever: &Lever| lever.is_resource;
    let mut search = Search::new((bench, &today), &leads, &measure, BUDGET);
    (search.allows, search.combines) = (&is_resource, false);
    let enough = search.run()?.into_iter().filter(|it| it.holds());
    let is_at = |lever: &Lever, service: &String| lever.places.contains(service);
    let (own, others): (Vec<_>, Vec<_>) = enough.partition(|it| {
        it.change
            .levers()
            .any(|lever| is_at(lever, &proposed.service))
    });
    let confirm = |change: &Change| Ok(harm(&change.sets(), Effort::exactly(4))? == Some(0.0));
    let best = |found| Fixer::best((bench, &conditions), found, confirm);
    let of_bottleneck = best(&own)?;
    // More of the proposed resource is not enough, and more of another one may be.
    let is_refuted = of_bottleneck.is_none()
        && matches!(proposed.resource, Resource::Workers | Resource::Cores)
        && proposed.node.is_none();
    let Some(change) = of_bottleneck.map_or_else(|| best(&others), |change| Ok(Some(change)))?
    else {
        return Ok(());
    };
    if is_refuted {
        let model = question.prepared(today.model.clone())?;
        let unchanged =
            bench
                .measuring(Wanted::RESOURCES)
                .test_model(model, &conditions, Effort::ONCE)?;
        let relieved = resources(&unchanged.variant)
            .into_iter()
            .filter(|used| change.levers().any(|lever| is_at(lever, &used.service)));
        if let Some(fullest) = relieved.max_by(|a, b| a.busy.total_cmp(&b.busy)) {
            *proposed = fullest;
        }
    }
    proposed.relief = Some(Relief {
        fix: change.fix(Advice {
            settings: settings(&change.sets()),
            ..Advice::default()
        }),
        load: rate,
    });
    Ok(())
}
