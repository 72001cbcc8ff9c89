//! What the template of a pod says: its containers, CPU, probes, start and stop.

use super::super::roles::is_monitoring;
use super::super::tree::Node;
use super::super::units;
use super::Workload;

/// The template of an object's pods, or the pod that it is itself.
pub(super) fn pod(object: &Node) -> &Node {
    object.at("spec.template").or(object)
}

pub(super) fn containers(workload: &Workload) -> &[Node] {
    pod(&workload.node).at("spec.containers").items()
}

/// The first container that does the service's own work.
pub(super) fn main_container(workload: &Workload) -> &Node {
    let own = |container: &&Node| !is_sidecar(container);
    let all = containers(workload);
    all.iter()
        .find(own)
        .or(all.first())
        .unwrap_or_else(|| workload.node.get(""))
}

/// Whether a container only monitors the one beside it.
fn is_sidecar(container: &Node) -> bool {
    let name = container.get("name").str();
    name == "istio-proxy" || is_monitoring(name, container.get("image").text())
}

pub(super) fn image(workload: &Workload) -> Option<&str> {
    main_container(workload).get("image").text()
}

/// The cores that all containers together are sure to get, or may use at most.
pub(super) fn cpu<'a>(workload: &'a Workload, kind: &str) -> Option<(f64, &'a Node)> {
    let mut sum = None;
    for container in containers(workload) {
        let node = container.get("resources").get(kind).get("cpu");
        if !is_sidecar(container)
            && let Some(cores) = node.parsed(units::cores)
        {
            let (known, first) = sum.unwrap_or((0.0, node));
            sum = Some((known + cores, first));
        }
    }
    sum.filter(|(cores, _)| *cores > 0.0)
}

/// The longest delay before a container's first probe: the pod is not ready sooner.
pub(super) fn startup(workload: &Workload) -> Option<(u32, &Node)> {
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

/// A probe, with Kubernetes' defaults.
pub(super) fn probe<'a>(container: &'a Node, kind: &str) -> Option<(String, &'a Node)> {
    let probe = container.get(kind);
    let whole = |key: &str, default: u32| probe.get(key).integer().unwrap_or(default).max(1);
    let text = format!(
        "{{interval: {}s, timeout: {}s, failures: {}}}",
        whole("periodSeconds", 10),
        whole("timeoutSeconds", 1),
        whole("failureThreshold", 3),
    );
    probe.exists().then_some((text, probe))
}

/// How long a pod continues to serve after it was asked to stop, and when it is killed.
pub(super) fn shutdown(workload: &Workload) -> Option<(String, &Node)> {
    let grace = pod(&workload.node).at("spec.terminationGracePeriodSeconds");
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
