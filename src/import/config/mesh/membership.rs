//! Which mesh the pods of a workload are in, by their own settings and those of their Namespace.

use crate::document::Node;

/// What handles the calls of a pod.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Membership {
    IstioSidecar,
    /// Only connections are passed on, unless the callee has a waypoint.
    IstioAmbient,
    Linkerd,
    /// It has opted out of Istio.
    Outside,
}

impl Membership {
    /// `None` if the manifests do not say.
    pub(super) fn of(pod: &Node, space: Option<&Node>) -> Option<Self> {
        let linkerd = inherited(pod, space, "annotations", "linkerd.io/inject");
        let mode = inherited(pod, space, "labels", "istio.io/dataplane-mode");
        match (has_istio_sidecar(pod, space), mode) {
            (Some(true), _) => Some(Self::IstioSidecar),
            _ if matches!(linkerd, Some("enabled" | "ingress"))
                || has_container(pod, "linkerd-proxy") =>
            {
                Some(Self::Linkerd)
            }
            (_, Some("ambient")) => Some(Self::IstioAmbient),
            (Some(false), _) | (_, Some("none")) => Some(Self::Outside),
            _ => None,
        }
    }
}

/// Whether calls to a Service pass a waypoint in Istio's ambient mode.
pub(super) fn has_waypoint(service: &Node, space: Option<&Node>) -> bool {
    inherited(service, space, "labels", "istio.io/use-waypoint").is_some_and(|name| name != "none")
}

/// A label or an annotation of an object, or else of its Namespace.
fn inherited<'a>(
    object: &'a Node,
    space: Option<&'a Node>,
    kind: &str,
    key: &str,
) -> Option<&'a str> {
    let of = |object: &'a Node| object.get("metadata").get(kind).get(key).text();
    of(object).or(space.and_then(of))
}

fn has_container(pod: &Node, name: &str) -> bool {
    let mut containers = ["spec.containers", "spec.initContainers"]
        .into_iter()
        .flat_map(|path| pod.at(path).items());
    containers.any(|container| container.get("name").str() == name)
}

fn has_istio_sidecar(pod: &Node, space: Option<&Node>) -> Option<bool> {
    if has_container(pod, "istio-proxy") {
        return Some(true);
    }
    let by_namespace = space.and_then(|space| {
        let labels = space.at("metadata.labels");
        let injection = labels.get("istio-injection").text();
        let injection = injection.map(|value| value == "enabled");
        injection.or(labels.get("istio.io/rev").exists().then_some(true))
    });
    let [label, annotation] = ["metadata.labels", "metadata.annotations"]
        .map(|path| pod.at(path).get("sidecar.istio.io/inject"));
    // Istio's webhooks select by labels alone. The annotation can only turn an injection off.
    let has_label = label.is_true() || pod.at("metadata.labels").get("istio.io/rev").exists();
    match (by_namespace, label.or(annotation)) {
        (Some(false), _) => Some(false),
        (_, own) if own.exists() && !own.is_true() => Some(false),
        _ if has_label => Some(true),
        // Without its Namespace, a pod that asks for a sidecar is taken to get one.
        (None, own) if own.exists() => Some(space.is_none()),
        (by_namespace, _) => by_namespace,
    }
}
