//! The whole model: its sections, and the order in which they are put together.

use crate::language::config::{self, ConfigShape};
use crate::language::decisions::Decisions;
use crate::language::defs::Defs;
use crate::language::deployments::{self, DeploymentShape};
use crate::language::doubts::Doubts;
use crate::language::endless_calls;
use crate::language::events;
use crate::language::failure_rates::{self, FailureRatesShape};
use crate::language::faults::{self, FaultShape};
use crate::language::load_level;
use crate::language::machines::{self, ZoneShape};
use crate::language::names::{Names, Section, ServiceNames};
use crate::language::network::{self, NetworkShape};
use crate::language::objectives::{self, SloShape};
use crate::language::orders::{self, OrdersShape};
use crate::language::policies::{self, Layers};
use crate::language::queues::{self, MessageQueueShape};
use crate::language::reader::{List, NamedMap, Reader, Spanned, Value};
use crate::language::revisions;
use crate::language::run::{RunShape, resolve_run};
use crate::language::scenarios::{Labelled, ScenarioShape};
use crate::language::services::{self, ServiceShape};
use crate::language::shape::record;
use crate::language::stores::{self, StoreShape};
use crate::language::synonyms;
use crate::language::variables::{self, VariableShape};
use crate::language::workloads::{self, WorkloadShape};
use crate::syntax::files::Files;
use crate::syntax::tree::Node;
use crate::types::{ConfigCentre, Fault, FaultKind, Model, Slo, Zone};
use policy::custom::Registry;
use std::collections::BTreeSet;
use std::sync::LazyLock;

record! {
    /// A stormglass model: the services of a system, the load on them, and what goes wrong.
    Root {
        /// The model's name; the file name when absent.
        optional name: String,
        /// The unit of every `price`, such as `EUR` or `USD/month`.
        optional currency: String,
        /// How long and how often the model runs.
        default run: RunShape = "{}",
        /// The SLOs that a run is checked against.
        optional slo: SloShape,
        /// Zones and their nodes. Instances are spread over the zones in turn, and over the nodes of
        /// each. When absent there is one zone, `default`, with one node per instance.
        optional zones: NamedMap<ZoneShape, 1>,
        /// Latency and loss of messages; none when absent.
        optional network: NetworkShape,
        /// Policies of callers: each a list of layers, the outermost first.
        optional policies: NamedMap<Layers>,
        /// The services and their endpoints.
        required_lenient services: NamedMap<ServiceShape, 1>,
        /// Data that only one service may write.
        optional stores: NamedMap<StoreShape>,
        /// Numbers that steps change, and on which other steps depend.
        optional variables: NamedMap<VariableShape>,
        /// The load from outside.
        required_lenient workloads: NamedMap<WorkloadShape, 1>,
        /// Configuration changes during the run.
        optional config: ConfigShape,
        /// Message queues between services.
        optional queues: NamedMap<MessageQueueShape>,
        /// The workload whose requests are orders, with the writes that complete one.
        optional orders: OrdersShape,
        /// New versions of services that are rolled out during the run.
        optional deployments: List<DeploymentShape>,
        /// What goes wrong, and when.
        optional faults: List<FaultShape>,
        /// How often things fail, and for how long; assumed when absent.
        optional failure_rates: FailureRatesShape,
        /// Named variants of this model, selected with `--scenario`.
        optional scenarios: Labelled<ScenarioShape>,
        /// Questions with their options, which `compare` answers.
        optional decisions: Decisions,
        /// Reasons to distrust the model, one sentence each; every answer repeats them.
        optional doubts: Doubts,
    }
}

/// A reader that knows where each key of a model belongs.
pub(crate) fn reader<'a>(files: &'a dyn Files, registry: &'a Registry) -> Reader<'a> {
    Reader::new(files, registry, belongs)
}

pub fn belongs(word: &str) -> Option<String> {
    static PLACES: LazyLock<synonyms::Places> = LazyLock::new(|| {
        let mut defs = Defs::default();
        Root::schema(&mut defs);
        synonyms::places(defs)
    });
    synonyms::belongs(word, &PLACES)
}

/// Reads a model from a tree. It is valid only if no problem was reported.
pub(crate) fn read(tree: &Node, file_stem: &str, cx: &mut Reader<'_>) -> Option<Model> {
    if let (Some(vary), None) = (tree.get("vary"), tree.get("services")) {
        cx.problem(vary.span, "this is an experiment, not a model")
            .help("run it with `stormglass sweep`, or use the model that it names");
        return None;
    }
    let root = Root::read(tree, cx)?;
    let names = all_names(&root, tree, cx);
    // Questions read them from the model's sources.
    let _ = root.doubts;
    let run = resolve_run(&root.run, cx);
    let mut groups = None;
    let mut slo = root.slo.map_or_else(Slo::default, |mut slo| {
        groups = slo.value.groups.take();
        objectives::resolve(slo.value, tree.get("orders").is_some(), &names, cx)
    });
    let network = network::resolve(root.network, &names, cx);
    let node_sizes = machines::node_sizes(root.zones.as_deref(), cx);
    cx.variables = variables::resolve(entries(root.variables), &names, cx);
    let policies = policies::resolve(entries(root.policies), &names, cx);
    let services = services::resolve(entries(root.services), &names, cx);
    if let Some(groups) = groups {
        slo.lost_writes = objectives::resolve_groups(groups.value, &services, &names, cx);
    }
    let mut workloads = workloads::resolve(entries(root.workloads), &names, cx);
    let load = root.run.load.as_ref().map(|level| level.value);
    events::note_profiles(tree, &workloads, load, &mut cx.events);
    if let Some(level) = root.run.load.as_ref().filter(|_| cx.problems.is_empty()) {
        load_level::apply(level, &mut workloads, cx);
    }
    let (mut faults, bad_pushes) = root.faults.map_or_else(Default::default, |list| {
        faults::resolve(list.value, &node_sizes, &services, &names, cx)
    });
    // Like the prices, it is read from the sources.
    let _ = &root.currency;
    if let Some(rates) = &root.failure_rates {
        failure_rates::check(rates, &names, cx);
    }
    let config = root.config.map(|config| config.value);
    let (config, pushes) = config::resolve(config, bad_pushes, &names, cx);
    number_config_faults(&mut faults, config.as_ref());
    let deployments = root.deployments.map_or_else(Vec::new, |list| list.value.0);
    let (deployments, versions) = deployments::resolve(deployments, &services, &names, cx);
    check_burn_rates(&slo, cx);
    let queues = queues::resolve(entries(root.queues), &services, &names, cx);
    let orders = root
        .orders
        .and_then(|orders| orders::resolve(orders.value, &services, &names, cx));
    events::note_push_texts(tree, &mut cx.events);
    events::note_timed_steps(tree, &mut cx.events);
    // The implied zone has nodes without a size.
    let node_sizes = node_sizes.into_iter().chain([Default::default()]);
    let zones = names.zones.into_iter().flatten().zip(node_sizes);
    let mut model = Model {
        stores: Vec::new(),
        queues,
        config,
        deployments,
        revisions: Vec::new(),
        name: root
            .name
            .map_or_else(|| file_stem.to_owned(), |name| name.value),
        run,
        slo,
        zones: zones
            .map(|((name, nodes), node_size)| Zone {
                name,
                nodes,
                node_size,
            })
            .collect(),
        network,
        policies,
        policy_spans: Vec::new(),
        token_costs: Vec::new(),
        services,
        orders,
        workloads,
        faults,
        variables: cx.variables.clone(),
        fallback_calls: cx.fallback_calls.clone(),
        written: crate::Written {
            sources: None,
            events: std::mem::take(&mut cx.events),
        },
    };
    if cx.problems.is_empty() {
        endless_calls::check(&model, tree, cx);
        revisions::add(tree, &mut model, &pushes, &versions, cx);
        cx.is_revision = false;
        queues::prefetch_for_later_workers(&mut model, tree);
    }
    // Last, because changes may add distributions, calls and tables.
    model.fallback_calls = std::mem::take(&mut cx.fallback_calls);
    model.policy_spans = std::mem::take(&mut cx.policy_spans);
    model.token_costs = std::mem::take(&mut cx.token_costs);
    let tables = std::mem::take(&mut cx.tables);
    let stores = names.stores.map_or_else(Vec::new, |stores| stores.entries);
    model.stores = stores::resolve(stores, tables);
    Some(model)
}

/// The numbers of configurations are known when all pushes are: puts them into the faults that push
/// a bad one.
fn number_config_faults(faults: &mut [Fault], config: Option<&ConfigCentre>) {
    for push in config.iter().flat_map(|config| &config.pushes) {
        if let Some(fault) = push.fault
            && let FaultKind::Config { config, .. } = &mut faults[fault].kind
        {
            *config = push.config;
        }
    }
}

/// Reports detectors of a burn rate in a model without an objective for availability.
fn check_burn_rates(slo: &Slo, cx: &mut Reader<'_>) {
    if slo.availability.is_some() {
        return;
    }
    for burn_rate in std::mem::take(&mut cx.burn_rates) {
        cx.problem(burn_rate, "`burn_rate` needs an error budget")
            .help("add an SLO, such as `slo: {availability: 99.9%}`: the remaining 0.1% is the error budget");
    }
}

fn entries<T, const MIN: usize>(section: Option<Spanned<NamedMap<T, MIN>>>) -> NamedMap<T, MIN> {
    match section {
        Some(section) => section.value,
        None => NamedMap::empty(),
    }
}

/// What a change of a running model can change, read from the changed tree of a valid model.
pub(super) fn read_changed(
    tree: &Node,
    cx: &mut Reader<'_>,
) -> Option<(Vec<crate::Policy>, Vec<crate::Service>)> {
    cx.steps = 0;
    let root = Root::read(tree, cx)?;
    let names = all_names(&root, tree, cx);
    let policies = policies::resolve(entries(root.policies), &names, cx);
    let services = services::resolve(entries(root.services), &names, cx);
    Some((policies, services))
}

fn all_names(root: &Root, tree: &Node, cx: &mut Reader<'_>) -> Names {
    // A section that is there but could not be read leaves its names unknown.
    let absent = |key: &str| tree.get(key).is_none();
    let none = |key: &str| absent(key).then(|| Section::new(Vec::new()));
    let zones = match &root.zones {
        Some(zones) => Some(zones.0.iter().map(zone_nodes).collect()),
        None => absent("zones").then(|| vec![("default".to_owned(), None)]),
    };
    let effects = root.orders.as_ref().map(|orders| {
        let effects = orders.effects.0.iter();
        effects.map(|effect| effect.value.clone()).collect()
    });
    let mut names = Names {
        zones,
        services: service_names(root).map(Section::new),
        workloads: (root.workloads.as_ref()).map(|all| Section::new(all.names())),
        policies: (root.policies.as_ref()).map(|all| Section::new(all.names())),
        stores: None,
        variables: (root.variables.as_ref())
            .map(|all| Section::new(all.names()))
            .or_else(|| none("variables")),
        queues: (root.queues.as_ref()).map(|all| Section::new(all.names())),
        effects: effects.or_else(|| absent("orders").then(Vec::new)),
    };
    names.policies = names.policies.or_else(|| none("policies"));
    names.queues = names.queues.or_else(|| none("queues"));
    names.stores = match &root.stores {
        Some(shapes) => Some(Section::new(stores::gather(shapes, &names, cx))),
        None => absent("stores").then(|| Section::new(Vec::new())),
    };
    names
}

/// A zone's name and number of nodes; one that could not be read has any number.
fn zone_nodes((name, zone): &(Spanned<String>, Option<ZoneShape>)) -> (String, Option<u32>) {
    let nodes = zone.as_ref().map_or(u32::MAX, |zone| zone.nodes.0);
    (name.value.clone(), Some(nodes))
}

fn service_names(root: &Root) -> Option<Vec<ServiceNames>> {
    let queues = root.queues.iter().flat_map(|queues| &queues.0);
    let brokers: BTreeSet<&str> = queues
        .filter_map(|(_, queue)| Some(queue.as_ref()?.broker.as_ref()?.value.as_str()))
        .collect();
    let services = root.services.as_ref()?.0.iter();
    let names = services.map(|(name, service)| {
        let service = service.as_ref();
        let is = |flag: fn(&ServiceShape) -> bool| service.is_some_and(flag);
        let known = |service: &ServiceShape| {
            let endpoints = service.endpoints.as_ref()?.names();
            Some((service.instances.0.max(1), endpoints))
        };
        ServiceNames {
            name: name.value.clone(),
            known: service.and_then(known),
            external: is(|service| service.external.value),
            cpu_share: service
                .and_then(|service| service.cpu_share.as_ref())
                .map_or(1.0, |share| share.0),
            replicated: is(|service| service.replication.is_some()),
            standby: is(|service| {
                service
                    .replication
                    .as_ref()
                    .is_some_and(|key| key.is_standby())
            }),
            autoscaled: is(|service| service.autoscale.is_some()),
            has_batching: is(|service| service.batching.is_some()),
            has_memory: is(|service| service.memory.is_some()),
            pools: service.map(|service| {
                let pools = service.pools.as_ref();
                pools.map_or_else(Vec::new, |pools| pools.names())
            }),
            broker: brokers.contains(name.value.as_str()),
        }
    });
    Some(names.collect())
}
