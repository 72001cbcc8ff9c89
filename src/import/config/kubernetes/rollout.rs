//! How the pods of a workload are replaced: its strategy, its disruption budget and its tolerations.

use super::{DEFAULTS, Objects, Workload, labels, pods};
use crate::document::Node;
use crate::document::Notes;
use crate::illegal::note_illegal;
use system::{Origin, System};

/// `node-monitor-grace-period`: a toleration begins when a node has been silent for so many seconds.
const NODE_TIMEOUT: u32 = 50;
const UNREACHABLE: &str = "node.kubernetes.io/unreachable";
const PROGRESS_DEADLINE: u32 = 600;
/// The most instances that a model can name.
const MAX_COUNT: u32 = 10_000;

pub(super) fn add(workload: &Workload<'_>, objects: &Objects, system: &mut System) {
    add_rollout(workload, system);
    add_budget(workload, objects, system);
    add_toleration(workload, system);
}

/// A number of pods or a percentage, as a model writes it.
fn portion(node: &Node) -> Option<String> {
    node.parsed(|text| match text.strip_suffix('%') {
        Some(percent) => Some(format!("{}%", percent.parse::<u32>().ok()?.min(100))),
        None => Some(text.parse::<u32>().ok()?.min(MAX_COUNT).to_string()),
    })
}

fn add_rollout(workload: &Workload<'_>, system: &mut System) {
    let (kind, spec) = (&*workload.object.kind, workload.object.node.get("spec"));
    let stated = spec.get("strategy").or(spec.get("updateStrategy"));
    let bounds = stated.get("rollingUpdate");
    let strategy = match (kind, stated.get("type").str()) {
        (_, "Recreate") => "all_at_once".to_owned(),
        ("Deployment", "" | "RollingUpdate") => rolling_update(bounds, ["25%", "25%"], system),
        ("DaemonSet", "" | "RollingUpdate") => rolling_update(bounds, ["0", "1"], system),
        ("StatefulSet", "" | "RollingUpdate") => {
            if bounds.get("partition").integer() > Some(0) {
                let text = "`partition` is left out: a deployment in the model replaces all pods";
                system.doubt_at(bounds.get("partition"), text);
            }
            let is_ordered = spec.get("podManagementPolicy").str() != "Parallel";
            format!("{{rolling: {{batch: 1, ordered: {is_ordered}}}}}")
        }
        _ => {
            let text =
                "this strategy is left out: give a deployment in the model its own `strategy`";
            system.note_if_set(stated, text);
            return stated.dismiss_all();
        }
    };
    let [min_ready, deadline] =
        ["minReadySeconds", "progressDeadlineSeconds"].map(|key| spec.get(key));
    let mut keys = format!("strategy: {strategy}");
    if let Some(seconds) = min_ready.integer() {
        keys += &format!(", min_ready: {seconds}s");
    }
    // The largest value turns the deadline off.
    let seconds = deadline.integer().unwrap_or(PROGRESS_DEADLINE);
    if kind == "Deployment" && (1..i32::MAX as u32).contains(&seconds) {
        keys += &format!(", progress_deadline: {seconds}s");
        if min_ready.integer() >= Some(seconds) {
            let text = "Kubernetes refuses a `progressDeadlineSeconds` that is not above `minReadySeconds`";
            note_illegal(system, min_ready, text);
        }
    }
    let first = Some(stated.or(min_ready).or(deadline)).filter(|node| node.exists());
    let origin = first.map_or_else(|| Origin::Default(DEFAULTS.into()), Node::origin);
    (system.service(&workload.service)).set("rollout", format!("{{{keys}}}"), origin);
}

fn rolling_update(bounds: &Node, [surge, unavailable]: [&str; 2], system: &mut System) -> String {
    let surge = portion(bounds.get("maxSurge")).unwrap_or(surge.into());
    let unavailable = portion(bounds.get("maxUnavailable")).unwrap_or(unavailable.into());
    if [&surge, &unavailable]
        .iter()
        .all(|bound| bound.trim_end_matches('%') == "0")
    {
        note_illegal(
            system,
            bounds,
            "Kubernetes refuses a `maxSurge` and a `maxUnavailable` that are both 0",
        );
    }
    format!("{{rolling: {{max_surge: {surge}, max_unavailable: {unavailable}}}}}")
}

fn add_budget(workload: &Workload<'_>, objects: &Objects, system: &mut System) {
    let budgets = objects.within(workload.namespace(), "PodDisruptionBudget");
    let specs = budgets.map(|budget| budget.node.get("spec"));
    let mut own = specs.filter(|spec| selects(spec.get("selector"), &workload.labels));
    let Some(spec) = own.next() else {
        return;
    };
    if let Some(second) = own.next() {
        let text = "is a second budget for the same pods: Kubernetes then evicts none, but the model follows the first";
        system.doubt_at(second, text);
    }
    for (key, name) in [
        ("minAvailable", "min_available"),
        ("maxUnavailable", "max_unavailable"),
    ] {
        let node = spec.get(key);
        if !node.peek().is_empty() && node.is_used() {
            let text = "covers several services: in the model, each has this budget to itself";
            system.doubt_at(node, text);
        }
        if let Some(value) = portion(node) {
            let budget = format!("{{{name}: {value}}}");
            (system.service(&workload.service)).set("disruption_budget", budget, node.origin());
        }
    }
}

/// Whether a label selector matches. An empty one matches all pods, and an absent one none.
fn selects(selector: &Node, own: &[(String, String)]) -> bool {
    let matches = |rule: &Node| {
        let value = own.iter().find(|(key, _)| key == rule.get("key").str());
        let is_listed = value
            .is_some_and(|(_, value)| rule.get("values").texts().any(|listed| listed == value));
        match rule.get("operator").str() {
            "In" => is_listed,
            "NotIn" => !is_listed,
            "Exists" => value.is_some(),
            _ => value.is_none(),
        }
    };
    selector.exists()
        && labels(selector.get("matchLabels"))
            .iter()
            .all(|label| own.contains(label))
        && selector.get("matchExpressions").items().iter().all(matches)
}

/// The first toleration that matches the taint of a lost node decides. A node that reports itself as not ready is not modelled.
fn add_toleration(workload: &Workload<'_>, system: &mut System) {
    let all = pods::spec(workload).get("tolerations").items();
    let tolerates = |one: &Node, taint: &str| {
        ["", taint].contains(&one.get("key").peek())
            && ["", "NoExecute"].contains(&one.get("effect").peek())
    };
    let unready = all
        .iter()
        .filter(|one| tolerates(one, "node.kubernetes.io/not-ready"));
    unready.for_each(Node::dismiss_all);
    let Some(toleration) = all.iter().find(|one| tolerates(one, UNREACHABLE)) else {
        return;
    };
    toleration.dismiss("key operator effect");
    let (service, time) = (
        system.service(&workload.service),
        toleration.get("tolerationSeconds"),
    );
    match time.integer() {
        _ if workload.stays_on_node() => {}
        Some(seconds) => {
            let after = format!("{}s", seconds.saturating_add(NODE_TIMEOUT));
            service.set("reschedule_after", after, time.origin());
        }
        None if time.exists() => {}
        None => service.set("reschedule", "never", toleration.origin()),
    }
}
