//! What a review cannot say: what the model lacks for it, what it does not cover, and the commands that go further.

use super::loads::is_deployed;
use super::setup::Setup;
use super::{Command, Level, Review, ReviewPlan};
use crate::advice::ModelFile;
use crate::shell::command_line;
use crate::{price, rounded};
use model::{Loaded, Set};
use trials::load::Load;
use trials::peak::{at_peak, scaling};

/// What the model or the question lacks, and how to add it.
pub(super) fn lacks(own: &Loaded, record: &Review, plan: &ReviewPlan) -> Vec<String> {
    let model = &own.model;
    let has_rate = record.loads.iter().all(|row| row.load.is_some());
    let has_budget = record.has_objectives && record.objectives.iter().any(|it| it.is_least());
    let is_steady = record
        .loads
        .first()
        .is_some_and(|it| it.level == Level::Today);
    let all = [
        (
            !record.has_objectives,
            "SLOs: the review only tells whether the system is saturated, and has no error budget. Add `slo`",
        ),
        (
            record.has_objectives && !has_budget,
            "an availability SLO: there is no error budget. Add `slo.availability`",
        ),
        (
            model.zones.len() < 2,
            "zones: the loss of one was not tried. Add `zones`",
        ),
        (
            !model.has_limited_nodes() && model.services.iter().all(|it| price(own, it).is_none()),
            "prices: costs are given in instances. Add `price` to the services",
        ),
        (
            record.nodes.iter().any(|it| it.price.is_none()),
            "node prices: costs are given in nodes. Add `price` to the zones",
        ),
        (
            record.currency.is_none()
                && record.needs.iter().any(|need| need.today.cost > Some(0.0)),
            "a currency: costs have no unit. Add one, as in `currency: EUR/month`",
        ),
        (
            !model.has_limited_nodes(),
            "node sizes: each instance has cores of its own, so more instances always add capacity. Add `cores` to the zones",
        ),
        (
            plan.against.is_empty(),
            "measurements: the model was not compared with the real system. Give traces with `--against`",
        ),
        (
            !has_rate,
            "a request rate: there is no headroom, growth or overload. Give a workload `arrivals` with a rate",
        ),
        (
            has_rate && is_steady && plan.forecast.file.is_none(),
            "a load profile: the load is steady, and counts as today's peak. If the real one is higher, set it with `--load`",
        ),
        (
            has_rate && !plan.is_dated(),
            "a growth rate: there are no dates. Give one, as in `--growth 5%/month`",
        ),
    ];
    true_ones(all)
}

/// What the review says nothing about. `untried` dependencies were left out.
pub(super) fn not_covered(setup: &Setup<'_>, untried: usize, repeats_own: bool) -> Vec<String> {
    let (model, scenarios) = (&setup.own.model, setup.bench.template.scenarios(setup.own));
    let has_scenarios = !scenarios.is_ok_and(|all| all.is_empty());
    let dependencies = format!("the {untried} dependencies with the fewest requests");

    true_ones([
        (
            setup.skips_risks,
            "deployments, dependencies, surges and downtime; leave out `--no-risks` to study them",
        ),
        (true, "several faults at once; `weakest` tries them"),
        (
            true,
            "what the model leaves out, such as memory, disks, bandwidth and the quotas of providers",
        ),
        (
            true,
            "growth of data, and another mix of requests than that of the forecast",
        ),
        (
            true,
            "the best values for the fixes: they are the first that help; `size` and `tune` search for the best",
        ),
        (
            scaling(model).next().is_some() && at_peak(model).is_none(),
            "how fast autoscalers follow a rising load: each load begins with the instances that it needs; give the workloads a load profile",
        ),
        (
            has_scenarios,
            "the model's `scenarios`; `run --scenario all` runs them",
        ),
        (
            !model.queues.is_empty(),
            "the delay of messages in the parts on overloads and dependencies",
        ),
        (
            (0..model.services.len()).any(|id| !is_deployed(model, id)),
            "the SLOs while stateful services are restarted; add them to `deployments`",
        ),
        (
            setup.max_limit.is_finite() && !model.slo.queues.is_empty(),
            "the downtime of queues whose messages are late only after a long fault; `weakest` has it",
        ),
        (untried > 0, &dependencies),
        (
            !repeats_own,
            "fixes for the model's own faults: its run is too long to repeat so often at this effort",
        ),
    ])
}

/// The command that repeats the review, and those that look closer.
pub(super) fn commands(
    file: ModelFile<'_>,
    own: &Loaded,
    record: &Review,
    plan: &ReviewPlan,
) -> Vec<Command> {
    let sets = Vec::from_iter(file.sets.iter().map(Set::to_string));
    let command = |purpose: &str, name, options: &[&str]| {
        let sets = sets.iter().flat_map(|set| ["--set", set]);
        let words = [name, file.name].into_iter().chain(sets);
        Command {
            purpose: purpose.to_owned(),
            line: command_line(words.chain(options.iter().copied())),
        }
    };
    let mut options = Vec::from_iter(plan.growth.iter().flat_map(|(_, text)| ["--growth", text]));
    options.extend(plan.against.iter().flat_map(|file| ["--against", file]));
    options.extend(
        plan.survive
            .iter()
            .flat_map(|place| ["--survive", place.name()]),
    );
    let start = plan.start.map(String::from);
    options.extend(start.iter().flat_map(|month| ["--start", month]));
    let forecast = &plan.forecast;
    options.extend(
        forecast
            .file
            .iter()
            .flat_map(|file| ["--demand", &file.name, "--demand-column", &file.column]),
    );
    let peaks = Vec::from_iter(forecast.peaks.iter().filter_map(|(month, factor)| {
        Some(format!("{}={factor}x", plan.start?.after(*month as f64)))
    }));
    options.extend(peaks.iter().flat_map(|peak| ["--peak", peak]));
    let margin = forecast
        .margin
        .map(|share| format!("{}%", rounded(100.0 * share)));
    options.extend(margin.iter().flat_map(|share| ["--margin", share]));
    let effort = plan.effort.map(|it| it.to_string());
    options.extend(effort.iter().flat_map(|it| ["--effort", it]));
    options.extend(plan.as_assumed.then_some("--as-assumed"));
    options.extend(plan.skips_risks.then_some("--no-risks"));
    let has_zones = own.model.zones.len() > 1;
    let place = if has_zones { "zone" } else { "instance" };
    let place = plan.survive.map_or(place, |place| place.name());
    let calm = Vec::from_iter(model::has_disturbances(&own.model).then_some("--calm"));
    let mut commands = vec![command("this review", "review", &options)];
    if Load::of(&own.model, None).is_ok() {
        commands.push(command("the capacity, more exactly", "capacity", &calm));
    }
    if record.has_objectives {
        let purpose = format!("the fewest instances that survive the loss of any {place}");
        let options = [&calm[..], &["--survive", place]].concat();
        commands.push(command(&purpose, "size", &options));
        let purpose = "the risks, also of several faults at once";
        commands.push(command(purpose, "weakest", &[]));
    }
    commands
}

fn true_ones<const N: usize>(all: [(bool, &str); N]) -> Vec<String> {
    let kept = all.into_iter().filter(|(is_true, _)| *is_true);
    kept.map(|(_, text)| text.to_owned()).collect()
}
