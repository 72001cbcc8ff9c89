//! What the template of a pod says: its containers, CPU, probes, start and stop.

use super::Workload;
use super::objects::Objects;
use crate::config::document::Node;
use crate::notation::{FlowMap, Words, units};
use crate::system::checks::GRPC_HEALTH_PATH;
use crate::system::roles::is_monitoring;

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
    node.parsed(units::bytes).map(|bytes| (bytes, node))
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

/// The longest delay before a container's first probe: the pod is not ready sooner.
pub(super) fn startup<'a>(workload: &Workload<'a>) -> Option<(u32, &'a Node)> {
    let mut longest = None;
    for container in containers(workload) {
        for probe in ["startupProbe", "readinessProbe"] {
            let delay = container.get(probe).get("initialDelaySeconds");
            let seconds = delay.integer().unwrap_or(0);
            if seconds > longest.map_or(0, |(longest, _)| longest) {
                longest = Some((seconds, delay));
            }
        }
    }
    longest
}

/// The keys of a probe, with Kubernetes' defaults.
pub(super) fn probe_keys(probe: &Node) -> FlowMap {
    // For the API server, 0 is the same as nothing.
    let [interval, timeout, failures] = ["periodSeconds", "timeoutSeconds", "failureThreshold"]
        .map(|key| probe.get(key).integer().filter(|it| *it > 0));
    FlowMap::new("interval", format!("{}s", interval.unwrap_or(10)))
        .with("timeout", format!("{}s", timeout.unwrap_or(1)))
        .with("failures", failures.unwrap_or(3))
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

/// How long a pod continues to serve after it was asked to stop, and when it is killed.
pub(super) fn shutdown<'a>(workload: &Workload<'a>) -> Option<(String, &'a Node)> {
    let grace = spec(workload).get("terminationGracePeriodSeconds");
    let mut stop = None;
    for container in containers(workload) {
        let hook = container.at("lifecycle.preStop");
        let seconds = hook.at("sleep.seconds").integer();
        let seconds = seconds.or_else(|| sleep(hook.at("exec.command")));
        stop = stop.or(seconds.map(|seconds| (seconds, hook)));
    }
    let (stop, node) = match stop {
        None if !grace.exists() => return None,
        None => (0, grace),
        Some(stop) => stop,
    };
    // If the hook takes longer, it is killed with the pod.
    let grace = grace.integer().unwrap_or(30).max(1);
    let stop = stop.min(grace - 1);
    Some((format!("{{pre_stop: {stop}s, grace: {grace}s}}"), node))
}

/// The number of seconds in a hook that runs `sleep 10`.
fn sleep(command: &Node) -> Option<u32> {
    let mut words = Vec::new();
    for part in command.items() {
        words.extend(part.str().split_whitespace());
    }
    let is_sleep = |word: &&str| *word == "sleep" || word.ends_with("/sleep");
    let at = words.iter().position(is_sleep)?;
    words.get(at + 1)?.trim_end_matches(['s', ';']).parse().ok()
}
