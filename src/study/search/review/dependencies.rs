//! What each workload loses while a service that others call is down, silent or slow.

use super::setup::Setup;
use super::{Case, Dependency, Effect, Review, Trouble};
use crate::catalogue::{self, Entry, Stage, Way};
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind};
use model::Place;
use record::Verdict;
use record::error::StudyError;
use sorted::Order;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry::Vacant;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::outcome::Outcome;
use trials::peak::scaled_out;
use trials::variant::Variant;

/// The most dependencies that are tried: those with the most calls.
const MAX_DEPENDENCIES: usize = 40;
/// A slow dependency takes this many times as long.
pub const SLOWER: f64 = 10.0;

/// A single instance is a point of failure if this share of a workload's requests fails without it.
const FAILED_SHARE: f64 = 0.01;

/// Adds the dependencies and the single points of failure. Returns the number of dependencies that were not tried.
pub(super) fn fill(setup: &Setup<'_>, record: &mut Review) -> Result<usize, StudyError> {
    let loss = record
        .peak()
        .filter(|row| row.holds(None))
        .and_then(|row| row.cell(Case::Instance));
    let mut needed = Vec::from_iter(
        loss.iter()
            .filter(|cell| !cell.trial.holds)
            .flat_map(|cell| cell.trial.lost.clone()),
    );
    let loaded = setup.loaded(1.0, &[]);
    // Autoscalers are at their maximum, which a slow service would take them to.
    let model = |stage: &Stage, entries: &[&Entry]| {
        let sets = [&stage.lasting(entries).sets()[..], &loaded].concat();
        setup.valid(&sets).map(scaled_out)
    };
    let run_calm = |stage: &Stage| setup.runs(model(stage, &[])?, Effort::ONCE);
    let short = setup.stage.fitted(&[]);
    let calm = run_calm(&short)?;
    let mut long_calms = BTreeMap::new();
    let name = |at: usize| &setup.model.services[at].name;
    let services = setup.model.services.iter();
    let requests = services.map(|service| calm.count(Figure::Arrivals.of(service)));
    let requests = requests.collect::<Result<Vec<_>, _>>()?;
    let mut used = catalogue::dependencies(&setup.model);
    used.order_by(|a, b| requests[*b].total_cmp(&requests[*a]));
    let untried = used.split_off(used.len().min(MAX_DEPENDENCIES)).len();
    let mut all = Vec::new();
    for at in used {
        // Callers take longer to notice a silent service.
        let long = setup
            .stage
            .fitted(&[&Entry::at(&setup.model, Place::Service(at), Way::Silent)]);
        if let Vacant(new) = long_calms.entry(long.end) {
            new.insert(run_calm(&long)?);
        }
        let of = |trouble| match trouble {
            Trouble::Silent => (&long, &long_calms[&long.end]),
            _ => (&short, &calm),
        };
        let mut variants = Vec::new();
        for trouble in Trouble::ALL {
            let way = match trouble {
                Trouble::Down => Way::Refusing,
                Trouble::Silent => Way::Silent,
                Trouble::Slow => Way::Slow(SLOWER),
            };
            let entry = Entry::at(&setup.model, Place::Service(at), way);
            let hit = model(of(trouble).0, &[&entry])?;
            variants.push(
                setup
                    .bench
                    .prepare(hit, &Conditions::default(), Effort::ONCE)?,
            );
        }
        setup.bench.extend(&mut variants, 1)?;
        let mut effects = Vec::new();
        for (trouble, Outcome { variant, .. }) in Trouble::ALL.into_iter().zip(&variants) {
            let workloads = setup.model.workloads.iter();
            effects.extend(
                workloads.filter_map(|it| effect(trouble, &it.name, of(trouble).1, variant)),
            );
        }
        let usual = setup.bench.judge(&calm);
        let breaks_slo = usual
            .beside(&variants[0].judgement)
            .any(|(before, after)| before.margin >= 0.0 && after.one.verdict == Verdict::Missed);
        let fails = effects
            .iter()
            .any(|effect| effect.trouble == Trouble::Down && effect.failed >= FAILED_SHARE);
        needed.extend((breaks_slo || fails).then(|| name(at).clone()));
        all.push(Dependency {
            service: name(at).clone(),
            effects,
        });
    }
    let weight = |it: &Effect| it.failed + it.degraded / 100.0;
    let harm = |it: &Dependency| it.effects.iter().map(weight).sum::<f64>();
    all.order_by(|a, b| harm(b).total_cmp(&harm(a)));
    record.dependencies = all;
    needed.extend(
        setup
            .model
            .workloads
            .iter()
            .map(|workload| name(workload.target.service).clone()),
    );
    let running = setup
        .settled(setup.model.clone(), 1.0)
        .services
        .into_iter()
        .enumerate();
    let single = running.filter(|(id, service)| {
        service.instances == 1 && !setup.model.is_external(*id) && needed.contains(&service.name)
    });
    record.single_points_of_failure = single.map(|(_, service)| service.name).collect();
    Ok(untried)
}

/// Both runs have the same requests. `None` for a workload without any.
fn effect(
    trouble: Trouble,
    workload: &str,
    calm: &Variant<'_>,
    hit: &Variant<'_>,
) -> Option<Effect> {
    let both = |figure| {
        let key = Kind::Workload.key(workload, figure);
        Some((calm.mean(key)?, hit.mean(key)))
    };
    let (before, after) = both(Figure::Availability)?;
    let degraded = both(Figure::Degraded).and_then(|(before, after)| Some(after? - before));
    let left = (before > 0.0).then(|| after.unwrap_or(0.0) / before);
    let slower = |(before, after): (f64, Option<f64>)| (before > 0.0).then_some(after? / before);
    Some(Effect {
        trouble,
        workload: workload.to_owned(),
        failed: left.map_or(0.0, |left| (1.0 - left).max(0.0)),
        degraded: degraded.unwrap_or(0.0).max(0.0),
        slower: both(Figure::Latency(Statistic::P50)).and_then(slower),
    })
}
