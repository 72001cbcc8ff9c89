//! What metrics say about instances, limits, nodes and servers. Files say how a system is meant to run, and come first.

use super::cpu::of_services;
use super::families::Fact;
use super::naming::Naming;
use super::series::{ALWAYS, Series, extent, total};
use super::store::{NAME, Recording};
use sorted::{Order, SortedMap, SortedSet};
use system::machines::Kind;
use system::notation::{Words, digits, percent};
use system::{Origin, Pool, Sourced, System};

/// From this share of its periods on, a CPU limit shows in the durations.
const THROTTLED: f64 = 0.05;

pub(super) fn origin(series: &Series) -> Origin {
    let metric = series.label(NAME).unwrap_or(&series.file);
    Origin::Recorded(metric.trim_end_matches(":rate").to_owned())
}

/// The pod or the process that a series is about.
fn instance(series: &Series) -> Option<&str> {
    // Micrometer's `name` is that of a pool of threads; cAdvisor's series have an `id` or an `image`.
    let container = series
        .label("name")
        .filter(|_| series.values(Words("id image")).next().is_some());
    series
        .label("pod")
        .or(container)
        .or(series.label("instance"))
}

/// The newest series with each value of these labels. A restart, or a new address of the exporter, begins another series
/// about the same thing.
fn newest<'a>(all: impl Iterator<Item = &'a Series>, labels: Words) -> Vec<&'a Series> {
    let mut all = Vec::from_iter(all);
    all.order_by(|a, b| a.span().1.total_cmp(&b.span().1));
    let by_labels = all
        .into_iter()
        .map(|series| (Vec::from_iter(series.values(labels)), series));
    SortedMap::from_iter(by_labels).into_values().collect()
}

/// The sum over the containers or pools of the instance that was seen last.
fn of_one_instance(all: &[&Series]) -> Option<Sourced<f64>> {
    let all = || {
        all.iter()
            .copied()
            .filter(|series| series.label("resource").is_none_or(|it| it == "cpu"))
    };
    let last = all().max_by(|a, b| a.span().1.total_cmp(&b.span().1))?;
    let own = all().filter(|series| instance(series) == instance(last));
    let sum = newest(
        own,
        Words("container pool pool_name db_client_connection_pool_name"),
    )
    .into_iter()
    .map(Series::usual)
    .sum();
    Some(Sourced::new(sum, origin(last))).filter(|sum| (0.001..1e6).contains(&sum.value))
}

/// The usual number of instances that have series at a time.
fn count_instances(all: &[&Series]) -> u32 {
    let (start, end) = extent(all.iter().map(|it| it.span()));
    let at = |tenth: u32| {
        let time = start + (end - start) * f64::from(tenth) / 10.0;
        let there = all
            .iter()
            .filter(|series| (series.span().0..=series.span().1).contains(&time));
        SortedSet::from_iter(there.filter_map(|series| instance(series))).len() as u32
    };
    let mut counts = Vec::from_iter((1..10).map(at));
    counts.order();
    counts[4]
}

/// Sets a value that the files leave open. Returns the one that they state, if it is another.
fn fill<T: PartialEq + Copy>(known: &mut Option<Sourced<T>>, found: Sourced<T>) -> Option<T> {
    match known {
        Some(known) if known.origin.is_declared() => {
            Some(known.value).filter(|value| *value != found.value)
        }
        _ => {
            *known = Some(found);
            None
        }
    }
}

/// `servers` are the series with which services count their own requests.
pub(super) fn add(
    recording: &Recording,
    servers: &SortedMap<String, Vec<&Series>>,
    naming: &Naming<'_>,
    system: &mut System,
) {
    let of = |fact| of_services(recording, fact, naming);
    add_instances(of(Fact::Replicas), of(Fact::Cpu), servers, system);
    let values = |fact| {
        of(fact)
            .into_iter()
            .filter_map(|(service, all)| Some((service, of_one_instance(&all)?)))
    };
    let periods = of(Fact::Period);
    let quotas = values(Fact::Quota).map(|(service, Sourced { value, origin })| {
        // Linux's default, in microseconds.
        let period = periods
            .get(&service)
            .map_or(1e5, |all| all[0].usual().max(1e3));
        (service, Sourced::new(value / period, origin))
    });
    for (service, limit) in SortedMap::from_iter(quotas.chain(values(Fact::Limit))) {
        let found = limit.value;
        if let Some(stated) = fill(&mut system.service(&service).cores, limit)
            .filter(|it| (it / found - 1.0).abs() > 0.01)
        {
            let [found, stated] = [found, stated].map(digits);
            system.note(service, format!("had a limit of {found} cores in the metrics; the model has the {stated} of its files"));
        }
    }
    for (service, processors) in values(Fact::Processors) {
        let service = system.service(&service);
        if service.cores.is_none() && service.placement.machines.is_none() {
            (service.cores, service.is_never_throttled) = (Some(processors), true);
        }
    }
    for (service, request) in values(Fact::Request) {
        fill(&mut system.service(&service).placement.cpu, request);
    }
    let whole = |found: Sourced<f64>| Sourced::new(found.value.max(1.0) as u32, found.origin);
    for (service, threads) in values(Fact::Threads) {
        let runtime = &mut system.service(&service).runtime;
        runtime
            .blocks
            .get_or_insert(Sourced::new(true, threads.origin.clone()));
        fill(&mut runtime.threads, whole(threads));
    }
    for (service, size) in values(Fact::Connections) {
        let pools = &mut system.service(&service).runtime.pools;
        if pools.is_empty() {
            pools.push(Pool::new(None, None));
        }
        fill(&mut pools[0].size, whole(size));
    }
    for (service, all) in of(Fact::Language) {
        let language = all
            .iter()
            .find_map(|series| series.label("telemetry_sdk_language"))
            .or_else(|| all[0].label(NAME)?.split('_').next());
        system
            .service(&service)
            .runtime
            .add_language(language.unwrap_or_default(), "metrics");
    }
    let mut stateful = of(Fact::Replicas);
    stateful.retain(|_, all| all[0].label("statefulset").is_some());
    // An exporter may run in the pod of an application.
    let stores = of(Fact::Store).into_iter();
    stateful.extend(stores.filter(|(service, _)| !servers.contains_key(service)));
    for (service, all) in stateful {
        system.service(&service).set_stateful(origin(all[0]));
    }
    add_nodes(recording, naming, system);
    let throttled = of(Fact::ThrottledPeriods);
    for (service, periods) in of(Fact::Periods) {
        let all = |series: &[&Series]| total(series.iter().copied(), &[ALWAYS]);
        let share = throttled
            .get(&service)
            .map_or(0.0, |throttled| all(throttled) / all(&periods));
        if share > THROTTLED {
            let text = format!(
                "its CPU limit throttled it in {} of the periods: its durations include some of that",
                percent(share)
            );
            system.note(service, text);
        }
    }
}

/// Kubernetes knows the instances best, and then cAdvisor. A server may report each of its processes.
fn add_instances(
    replicas: SortedMap<String, Vec<&Series>>,
    containers: SortedMap<String, Vec<&Series>>,
    servers: &SortedMap<String, Vec<&Series>>,
    system: &mut System,
) {
    let mut found = SortedMap::new();
    for (service, all) in servers.iter().chain(&containers) {
        let is_sure = all[0].label("pod").or(all[0].label("name")).is_some();
        let origin = if is_sure {
            origin(all[0])
        } else {
            Origin::assumed("one for each process that has metrics")
        };
        let count = count_instances(all);
        if count > 0
            && (is_sure
                || system.service(service).instances.is_none() && !found.contains_key(service))
        {
            found.insert(service.clone(), Sourced::new(count, origin));
        }
    }
    for (service, all) in replicas {
        let workloads = newest(
            all.iter().copied(),
            Words("cluster namespace deployment statefulset"),
        );
        let count = workloads.into_iter().map(Series::usual).sum::<f64>();
        found.insert(
            service,
            Sourced::new(count.clamp(1.0, 10_000.0) as u32, origin(all[0])),
        );
    }
    for (name, count) in found {
        let (service, found) = (system.service(&name), count.value);
        if let Some(stated) =
            fill(&mut service.instances, count).filter(|_| service.autoscaler.is_none())
        {
            system.note(
                name,
                format!(
                    "had {found} instances in the metrics; the model has the {stated} of its files"
                ),
            );
        }
    }
}

fn add_nodes(recording: &Recording, naming: &Naming<'_>, system: &mut System) {
    let all = |fact| recording.stating(fact).flat_map(|(_, all)| all);
    for series in all(Fact::NodeOfPod) {
        match (
            naming.owner(series),
            series.label("pod"),
            series.label("node"),
        ) {
            (Some(service), Some(pod), Some(node)) => {
                system.place_pod(&service, pod, node, origin(series))
            }
            _ => system.note(
                &*series.file,
                "has pods without a node, or of no service of the model: they are left out",
            ),
        }
    }
    let sizes = Vec::from_iter(
        all(Fact::NodeCores).filter(|it| it.label("resource").is_none_or(|it| it == "cpu")),
    );
    for machine in system
        .machines
        .iter_mut()
        .filter(|machine| machine.cores.is_none())
    {
        let is_it = |series: &&&Series| match machine.kind {
            Kind::Node(_) => series.label("node") == Some(&machine.name),
            _ => sizes.len() == 1,
        };
        let size = sizes
            .iter()
            .find(is_it)
            .map(|series| Sourced::new(series.usual(), origin(series)));
        machine.cores = size.filter(|size| (0.1..1e4).contains(&size.value));
    }
}
