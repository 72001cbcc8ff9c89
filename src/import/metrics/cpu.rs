//! The CPU that services have used.

use super::families::{Fact, GUESSED_CPU};
use super::naming::Naming;
use super::series::{Period, Series, in_each, seconds, total};
use super::store::Recording;
use super::timeline::windows;
use sorted::SortedMap;
use system::notation::{Words, digits};
use system::{GapKind, Origin, Service, Sourced, System, roles};

/// The seconds of CPU time of all instances of a service.
pub(super) struct Usage<'a> {
    series: Vec<&'a Series>,
    /// The seconds for which a limit has stopped them.
    throttled: Vec<&'a Series>,
    /// The time that they cover.
    span: Period,
}

/// A rollout, and scrapes at different times, explain a usage of up to this multiple of the limit.
const MAX_EXCESS: f64 = 1.1;

pub(super) type Cpu<'a> = SortedMap<String, Usage<'a>>;

impl Usage<'_> {
    /// The cores in use. If it was measured at another time, its mean stands for these windows.
    pub(super) fn cores(&self, windows: &[Period]) -> f64 {
        let covered = Vec::from_iter(windows.iter().filter_map(|window| self.covered(*window)));
        let covered = if seconds(&covered) > 0.5 * seconds(windows) {
            covered
        } else {
            vec![self.span]
        };
        total(self.series.iter().copied(), &covered) / seconds(&covered)
    }

    /// The seconds in each window; `None` unless it was measured in all.
    pub(super) fn in_each(&self, windows: &[Period]) -> Option<Vec<f64>> {
        let covered = windows
            .iter()
            .map(|window| self.covered(*window))
            .collect::<Option<Vec<_>>>()?;
        let all = in_each(&self.series, &covered)
            .into_iter()
            .zip(covered.iter().zip(windows));
        Some(
            all.map(|(used, (part, whole))| used * seconds(&[*whole]) / seconds(&[*part]))
                .collect(),
        )
    }

    fn covered(&self, (from, to): Period) -> Option<Period> {
        Some((from.max(self.span.0), to.min(self.span.1))).filter(|(from, to)| from < to)
    }
}

/// Whether a series is about a container that does the work of a service. cAdvisor also reports the sum of each pod, and
/// its empty sandbox.
fn is_of_container(series: &Series) -> bool {
    let of_docker = series
        .label("name")
        .filter(|_| series.label("pod").is_none());
    series
        .label("container")
        .or(of_docker)
        .is_some_and(|name| name != "POD")
}

fn is_of_sidecar(series: &Series) -> bool {
    let is_sidecar = |name: &str| {
        Words("istio-proxy linkerd-proxy sql-proxy sidecar").end(name)
            || roles::is_monitoring(name, None)
    };
    series.label("container").is_some_and(is_sidecar)
        || series.label("job") == Some("linkerd-proxy")
}

/// The series of each service that state a fact about its own containers. Of several metrics, the first counts.
pub(super) fn of_services<'a>(
    recording: &'a Recording,
    fact: Fact,
    naming: &Naming<'_>,
) -> SortedMap<String, Vec<&'a Series>> {
    let mut services = SortedMap::new();
    for (metric, all) in recording.stating(fact) {
        let has_containers = metric.starts_with("container_") || metric == GUESSED_CPU;
        let has_containers = has_containers && all.iter().any(is_of_container);
        let is_sum = |series: &Series| {
            series.label("id").or(series.label("pod")).is_some() && !is_of_container(series)
        };
        let mut own: SortedMap<String, Vec<&Series>> = SortedMap::new();
        for series in all
            .iter()
            .filter(|series| !(has_containers && is_sum(series) || is_of_sidecar(series)))
        {
            if let Some(service) = naming.owner(series) {
                own.entry(service).or_default().push(series);
            }
        }
        // Beside a container that is named after the service, the others are sidecars.
        for (service, all) in &mut own {
            let is_main = |series: &&Series| series.label("container") == Some(service);
            if all.iter().any(is_main) {
                all.retain(is_main);
            }
        }
        own.extend(services);
        services = own;
    }
    services
}

/// Finds the usage of each service, and gives it the mean.
pub(super) fn add<'a>(
    recording: &'a Recording,
    naming: &Naming<'_>,
    system: &mut System,
) -> Cpu<'a> {
    let mut services = of_services(recording, Fact::Cpu, naming);
    let all = Vec::from_iter(recording.stating(Fact::Cpu).flat_map(|(_, all)| all));
    if let ([only], [series]) = (&*system.services, &*all)
        && series
            .labels
            .keys()
            .all(|label| Words("__name__ column").has(label))
    {
        services.insert(only.name.clone(), all.clone());
    }
    if let Some(series) = all.first().filter(|_| services.is_empty()) {
        let text = "is CPU usage of no known service: import it by service or pod, with traces, durations or manifests";
        system.note(&*series.file, text);
    } else if let Some(series) = all.iter().find(|series| is_of_sidecar(series)) {
        system.note(
            &*series.file,
            "the CPU of sidecars is not the service's: left out",
        );
    }
    let (mut cpu, mut throttled) = (Cpu::new(), of_services(recording, Fact::Throttled, naming));
    for (service, series) in services {
        let windows = windows(&series);
        let Some((first, last)) = windows.first().zip(windows.last()) else {
            continue;
        };
        let origin = Origin::Recorded("its CPU usage".to_owned());
        let usage = Usage {
            series,
            throttled: throttled.remove(&service).unwrap_or_default(),
            span: (first.0, last.1),
        };
        let (cores, own) = (usage.cores(&[]), system.service(&service));
        if cores <= 0.0 {
            system.note(service, "its CPU counter stands still: it is left out");
            continue;
        }
        own.cpu_used = Some(Sourced::new(cores, origin));
        let limit = own
            .cores
            .as_ref()
            .filter(|limit| !limit.origin.is_assumed() && own.autoscaler.is_none());
        let allowed = limit.map(|limit| limit.value * f64::from(own.instance_count()));
        if let Some(allowed) = allowed.filter(|allowed| cores > MAX_EXCESS * allowed) {
            let [cores, allowed] = [cores, allowed].map(digits);
            let text = format!("used {cores} cores, and its instances are limited to {allowed}");
            system.gap(GapKind::Impossible, &service, text);
        }
        cpu.insert(service, usage);
    }
    cpu
}

/// By service: the chance that a request waits for a core in these windows. On `c` cores that are used by the share `u`,
/// it is about `u^c`. A quota makes requests wait only in bursts, for a time that metrics may have.
pub(super) fn crowding(
    cpu: &Cpu<'_>,
    windows: &[Period],
    system: &System,
) -> SortedMap<String, f64> {
    let mut used: SortedMap<&str, f64> = SortedMap::new();
    let mut own = Vec::new();
    for (service, usage) in cpu
        .iter()
        .filter_map(|(name, usage)| Some((system.find(name)?, usage)))
    {
        let machines = service.placement.names();
        let cores = usage.cores(windows);
        machines
            .iter()
            .for_each(|machine| *used.entry(machine).or_default() += cores / machines.len() as f64);
        let throttled = total(usage.throttled.iter().copied(), windows) / seconds(windows) / cores;
        let throttled =
            Some(throttled).filter(|share| share.is_finite() && !usage.throttled.is_empty());
        own.push((
            service,
            machines,
            cores / f64::from(service.instance_count()),
            throttled,
        ));
    }
    let of_machines = system.machines.iter().filter_map(|machine| {
        let cores = machine.cores.as_ref()?.value;
        Some((
            &machine.name,
            libm::pow(used.get(&*machine.name)? / cores, cores.max(1.0)),
        ))
    });
    let of_machines = SortedMap::from_iter(of_machines);
    let chance =
        |(service, machines, cores, throttled): (&Service, &[String], f64, Option<f64>)| {
            let limit = service.cores.as_ref().filter(|_| throttled.is_none());
            let of_limit = limit.map(|limit| libm::pow(cores / limit.value, limit.value.max(2.0)));
            let of_processes = service
                .runtime
                .own_cores()
                .map(|own| libm::pow(cores / f64::from(own), own.into()));
            let of_machine = machines
                .iter()
                .filter_map(|machine| of_machines.get(machine).copied());
            let chance = of_machine
                .chain(of_limit)
                .chain(of_processes)
                .fold(0.0, f64::max)
                .min(0.9);
            let stretch = 1.0 / (1.0 - chance) + throttled.unwrap_or(0.0);
            (service.name.clone(), (1.0 - 1.0 / stretch).min(0.9))
        };
    own.into_iter().map(chance).collect()
}
