//! What the template of a pod says: its containers, CPU, probes and start.

use super::Workload;
use super::objects::Objects;
use crate::document::Node;
use system::checks::GRPC_HEALTH_PATH;
use system::notation::{FlowMap, Words, units};
use system::roles::is_monitoring;
use system::{Sourced, StartTimes};

/// The template of an object's pods, or the pod that it is itself.
pub(super) fn pod(object: &Node) -> &Node {
    object.at("spec.template").or(object)
}

pub(super) fn spec<'a>(workload: &Workload<'a>) -> &'a Node {
    pod(workload.template).get("spec")
}

/// The containers that run as long as the pod.
pub(super) fn containers<'a>(workload: &Workload<'a>) -> impl Iterator<Item = &'a Node> + use<'a> {
    let first = spec(workload).get("initContainers").items().iter();
    let sidecars = first.filter(|container| keeps_running(container));
    spec(workload)
        .get("containers")
        .items()
        .iter()
        .chain(sidecars)
}

/// Whether an init container is a sidecar.
pub(super) fn keeps_running(container: &Node) -> bool {
    container.get("restartPolicy").str() == "Always"
}

/// The container that does the service's own work: the one that `kubectl` takes, one with the name of the workload, or
/// the first that is no sidecar.
pub(super) fn main_container<'a>(workload: &Workload<'a>) -> &'a Node {
    let all = spec(workload).get("containers").items();
    let annotations = pod(workload.template).at("metadata.annotations");
    let default = annotations.get("kubectl.kubernetes.io/default-container");
    let named = |name: &str| all.iter().find(|one| one.get("name").text() == Some(name));
    (default.text().and_then(named))
        .or_else(|| named(workload.name()))
        .or_else(|| all.iter().find(|one| !is_sidecar(one)))
        .or(all.first())
        .unwrap_or_else(|| workload.template.get(""))
}

/// Whether a container only serves or monitors the one beside it.
pub(super) fn is_sidecar(container: &Node) -> bool {
    const WORDS: Words = Words("proxy sidecar envoy daprd vault-agent pgbouncer");
    let name = container.get("name").str();
    WORDS.occur_in(name) || is_monitoring(name, container.get("image").text())
}

pub(super) fn image<'a>(workload: &Workload<'a>) -> Option<&'a str> {
    main_container(workload).get("image").text()
}

/// A number of cores or bytes, and its place.
type Quantity<'a> = Option<(f64, &'a Node)>;

fn cores(quantities: &Node) -> Quantity<'_> {
    let node = quantities.get("cpu");
    let cores = node.parsed(units::cores).filter(|cores| *cores > 0.0);
    cores.map(|cores| (cores, node))
}

fn memory(quantities: &Node) -> Quantity<'_> {
    let node = quantities.get("memory");
    node.bytes(units::bytes).map(|bytes| (bytes, node))
}

/// Reads the cores or the memory from a map of quantities.
type Resource = fn(&Node) -> Quantity<'_>;

/// The first of these values that a LimitRange has for the containers of the workload's namespace.
fn of_namespace<'a>(
    workload: &Workload<'_>,
    keys: &[&str],
    objects: &'a Objects,
    read: Resource,
) -> Quantity<'a> {
    let ranges = objects.within(workload.namespace(), "LimitRange");
    let limits = ranges.flat_map(|range| range.node.at("spec.limits").items());
    let mut limits = limits.filter(|limit| limit.get("type").str() == "Container");
    limits.find_map(|limit| keys.iter().find_map(|key| read(limit.get(key))))
}

/// The cores that the main container may use. Each container has a limit of its own, and the pod may have one for all.
pub(super) fn limit<'a>(workload: &Workload<'a>, objects: &'a Objects) -> Quantity<'a> {
    lowest_limit(workload, objects, cores)
}

fn lowest_limit<'a>(workload: &Workload<'a>, objects: &'a Objects, read: Resource) -> Quantity<'a> {
    let own = read(main_container(workload).at("resources.limits"));
    let own = own.or_else(|| of_namespace(workload, &["default", "max"], objects, read));
    let both = own
        .into_iter()
        .chain(read(spec(workload).at("resources.limits")));
    both.min_by(|(one, _), (other, _)| one.total_cmp(other))
}

/// The bytes that the main container may use, by the same rules as its cores.
pub(super) fn memory_limit<'a>(workload: &Workload<'a>, objects: &'a Objects) -> Quantity<'a> {
    lowest_limit(workload, objects, memory)
}

/// What a container is sure to get. Without a request, that is its limit (`SetDefaults_Pod`).
fn request<'a>(
    workload: &Workload<'_>,
    container: &'a Node,
    objects: &'a Objects,
    read: Resource,
) -> Quantity<'a> {
    const DEFAULTS: [&str; 4] = ["defaultRequest", "default", "max", "min"];
    read(container.at("resources.requests"))
        .or_else(|| read(container.at("resources.limits")))
        .or_else(|| of_namespace(workload, &DEFAULTS, objects, read))
}

/// The cores and the bytes for which a pod needs room on a node: its own requests, or those of all its containers. An
/// init container may need more than that, together with the sidecars that start before it (`PodRequests`).
pub(super) fn requests<'a>(workload: &Workload<'a>, objects: &'a Objects) -> [Quantity<'a>; 2] {
    [cores as Resource, memory].map(|read| {
        let sum = |containers: &mut dyn Iterator<Item = &'a Node>| {
            let all = containers.filter_map(|one| request(workload, one, objects, read));
            all.reduce(|(sum, first), (more, _)| (sum + more, first))
        };
        let first = spec(workload).get("initContainers").items();
        let starting = first.iter().enumerate().filter_map(|(at, container)| {
            let sidecars = first[..at].iter().filter(|before| keeps_running(before));
            sum(&mut std::iter::once(container).chain(sidecars))
        });
        let phases = starting.chain(sum(&mut containers(workload)));
        let most = phases.max_by(|(one, _), (other, _)| one.total_cmp(other));
        read(spec(workload).at("resources.requests")).or(most)
    })
}

/// The cores with which an autoscaler compares: the request of one container, or of the pod. `None` if a container has
/// none (`calculateRequests`).
pub(super) fn requested(
    workload: &Workload<'_>,
    only: Option<&str>,
    objects: &Objects,
) -> Option<f64> {
    if let (None, Some((cores, _))) = (only, cores(spec(workload).at("resources.requests"))) {
        return Some(cores);
    }
    let counted =
        containers(workload).filter(|one| only.is_none_or(|name| one.get("name").str() == name));
    let requests = counted.map(|one| Some(request(workload, one, objects, cores)?.0));
    requests.sum::<Option<f64>>().filter(|sum| *sum > 0.0)
}

/// What the probes say about the time that a pod takes to start.
pub(super) fn start_times(workload: &Workload<'_>) -> StartTimes {
    // The pod is not ready before the first probe of each container.
    let probes = containers(workload)
        .flat_map(|container| ["startupProbe", "readinessProbe"].map(|key| container.get(key)));
    let earliest = probes.filter_map(initial_delay).reduce(|longest, other| {
        if other.value > longest.value {
            other
        } else {
            longest
        }
    });
    // A liveness probe waits for the startup probe. Without one, only its own delay protects the start.
    let main = main_container(workload);
    let (probe, grace) = match main.get("startupProbe") {
        probe if probe.exists() => (Some(probe), None),
        _ => {
            let probe = main.get("livenessProbe");
            let grace = initial_delay(probe);
            (grace.is_some().then_some(probe), grace)
        }
    };
    StartTimes {
        earliest,
        grace,
        latest: probe.map(time_until_killed),
    }
}

fn initial_delay(probe: &Node) -> Option<Sourced<f64>> {
    let delay = probe.get("initialDelaySeconds");
    delay
        .count_unless_zero()
        .map(|seconds| delay.declares(f64::from(seconds)))
}

/// The seconds after which a container is killed if this probe never succeeds.
fn time_until_killed(probe: &Node) -> Sourced<f64> {
    let delay = initial_delay(probe).map_or(0.0, |delay| delay.value);
    probe.declares(delay + f64::from(failures(probe)) * f64::from(period(probe)))
}

fn period(probe: &Node) -> u32 {
    probe.get("periodSeconds").count_unless_zero().unwrap_or(10)
}

fn failures(probe: &Node) -> u32 {
    probe
        .get("failureThreshold")
        .count_unless_zero()
        .unwrap_or(3)
}

/// The keys of a probe, with Kubernetes' defaults.
pub(super) fn probe_keys(probe: &Node) -> FlowMap {
    let timeout = probe.get("timeoutSeconds").count_unless_zero().unwrap_or(1);
    FlowMap::new("interval", format!("{}s", period(probe)))
        .with("timeout", format!("{timeout}s"))
        .with("failures", failures(probe))
}

/// The path that a probe asks for, if it sends a request.
pub(super) fn probed_path(probe: &Node) -> Option<String> {
    let http = probe.get("httpGet");
    if http.exists() {
        Some(format!(
            "/{}",
            http.get("path").str().trim_start_matches('/')
        ))
    } else {
        probe
            .get("grpc")
            .exists()
            .then(|| GRPC_HEALTH_PATH.to_owned())
    }
}
