//! Warnings about models that are valid, but probably not what their author means: timeouts that are
//! shorter than the work, retries that multiply, services with more load than capacity.
//!
//! The rules compute with the model's own numbers: means, peak rates, lower bounds. They ignore queues,
//! which only make times longer, so a warning holds even without any fault. Nothing is run.
//!
//! [`graph`] has the calls of a model, [`answer`] how long they take, and [`flow`] how many there are. [`rules`] names
//! every warning, and [`relations`] has those about settings that conflict; the other files each check one subject.

pub mod answer;
mod balancing;
mod breakers;
mod consumers;
mod discovery;
mod endless;
pub mod flow;
pub mod format;
pub mod graph;
pub mod hot_keys;
mod latency;
mod layers;
mod load;
mod no_effect;
mod nodes;
mod outages;
mod placement;
mod pools;
mod queues;
mod relations;
mod retries;
mod rollouts;
mod rules;
mod standby;
mod startup;
mod tails;
mod tenants;
mod timeouts;
mod transactions;
mod unused;
mod unused_changes;
mod unused_settings;
mod warnings;

use crate::syntax::problem::{Problem, Span};
use crate::syntax::report::Diagnostic;
use crate::syntax::tree::Node;
use crate::types::{Loaded, Model};
use answer::Answers;
use flow::Flow;
pub use flow::peak_offered_rate;
use graph::Graph;
use hot_keys::HotKey;
use miette::Severity;
pub use relations::{Conflict, conflicts, pool_conflicts};
use sorted::Order;
use warnings::Warnings;

/// The warnings about a model, in the order of the file.
pub fn lint(loaded: &Loaded) -> Vec<Diagnostic> {
    Graph::apply(&loaded.model, |graph| {
        with_empty_and_full_caches(loaded, graph)
    })
}

fn with_empty_and_full_caches(loaded: &Loaded, graph: &Graph<'_>) -> Vec<Diagnostic> {
    let mut found = of_graph(loaded, graph);
    if graph.has_cache {
        let always = of_graph(loaded, &Graph::with_hits(graph.model, 1.0));
        for it in &mut found {
            if !(always.iter()).any(|other| other.key == it.key && other.message == it.message) {
                it.message.insert_str(0, "while caches are empty: ");
            }
        }
    }
    found
}

/// The names of the services that no request of a workload can reach.
pub(crate) fn unreached_services(model: &Model) -> Vec<String> {
    Graph::apply(model, |graph| {
        let reached = graph.reached(&|_| true);
        let services = model.services.iter().enumerate();
        let unreached =
            services.filter(|(id, _)| !reached[graph.endpoints_of(*id)].contains(&true));
        unreached.map(|(_, service)| service.name.clone()).collect()
    })
}

/// A warning of a model in some of its scenarios or options. It points at the first of them, and `check --strict` lets it pass.
pub fn warning_in_scenarios(loaded: &Loaded, names: &[&str], warning: &Diagnostic) -> Diagnostic {
    let decisions = loaded.sources.decisions.iter().flat_map(Node::entries);
    let options = decisions.flat_map(|(_, decision)| crate::language::decisions::options(decision));
    let entries = loaded
        .sources
        .scenarios
        .iter()
        .flat_map(Node::entries)
        .chain(options);
    let key = entries.map(|(key, _)| key).find(|key| key.text == names[0]);
    let message = format!("with `{}`: {}", names.join("`, `"), warning.message);
    let mut problem = Problem::new(key.map_or(Span::START, |key| key.span), message);
    problem.help.clone_from(&warning.help);
    Diagnostic {
        key: warning.key.clone(),
        severity: Severity::Advice,
        ..loaded.sources.describe(&problem)
    }
}

fn of_graph(loaded: &Loaded, graph: &Graph<'_>) -> Vec<Diagnostic> {
    let mut warnings = Warnings::new(&loaded.sources);
    let refuses = |at: usize| graph.model.services[at].admission.refuse.is_some();
    warnings.has_refusals = (0..graph.model.services.len()).any(refuses);
    let answers = Answers::new(graph);
    let flow = Flow::new(graph, &answers);
    let hot_key = HotKey::new(graph, &flow);
    timeouts::too_short(graph, &answers, &mut warnings);
    timeouts::never_fire(graph, &mut warnings);
    timeouts::caller_gives_up_first(graph, &mut warnings);
    timeouts::late_fallbacks(graph, &flow, &mut warnings);
    retries::check(graph, &mut warnings);
    breakers::check(graph, &flow, &mut warnings);
    hot_keys::check(graph, &answers, &flow, &hot_key, &mut warnings);
    load::check(graph, &answers, &flow, &hot_key, &mut warnings);
    load::beyond_quota(graph, &answers, &flow, &mut warnings);
    load::past_the_peak(graph, &answers, &mut warnings);
    nodes::overloaded(graph, &answers, &flow, &mut warnings);
    nodes::unused_requests(graph, &mut warnings);
    nodes::unshared_cores(graph, &mut warnings);
    pools::check(graph, &answers, &flow, &mut warnings);
    queues::check(graph, &answers, &flow, &hot_key, &mut warnings);
    queues::scaled_by_backlog(graph, &mut warnings);
    unused::check(graph, &mut warnings);
    discovery::check(graph, &mut warnings);
    rollouts::check(graph, &mut warnings);
    startup::cycle(graph, &mut warnings);
    balancing::never_ejects(graph, &mut warnings);
    tenants::check(graph, &mut warnings);
    transactions::check(graph, &mut warnings);
    balancing::few_connections(graph, &mut warnings);
    balancing::never_fails_over(graph, &mut warnings);
    unused_settings::check(graph, &mut warnings);
    unused_changes::after_the_end(graph, &mut warnings);
    consumers::settings_for_callers(graph, &mut warnings);
    balancing::only_the_primary(graph, &mut warnings);
    placement::replicas(graph, &mut warnings);
    placement::check(graph, &mut warnings);
    without_effect(graph, &mut warnings);
    // Those that fail `--strict` come first, so that the others cannot crowd them out.
    let mut conflicts = relations::check(graph, &answers, &flow);
    conflicts.order_by_key(Conflict::is_advisory);
    for conflict in conflicts {
        warnings.conflict(conflict);
    }
    warnings.sorted()
}

/// Those of the warnings that a run has to repeat, because its figures would answer another question than the one
/// that was asked: faults, deployments, recordings and priorities without effect, instances without a node, and presets
/// that differ from their software in this run. So are those of a run that hardly ends.
pub fn lint_for_runs(loaded: &Loaded) -> Vec<Diagnostic> {
    let mut warnings = Warnings::new(&loaded.sources);
    Graph::apply(&loaded.model, |graph| without_effect(graph, &mut warnings));
    warnings.sorted()
}

fn without_effect(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    no_effect::recordings(graph, out);
    no_effect::places(graph, out);
    nodes::no_room(graph, out);
    no_effect::priorities(graph, out);
    no_effect::slow_disks(graph, out);
    no_effect::slow_services(graph, out);
    standby::partitions(graph, out);
    consumers::faults_without_broker(graph, out);
    unused_changes::replaced_instances(graph, out);
    rollouts::late_rollbacks(graph, out);
    unused_changes::policies(graph, out);
    unused_changes::replays(graph, out);
    unused_changes::corrupt_without_writes(graph, out);

    endless::work(graph, out);
    endless::events(graph, out);
}
