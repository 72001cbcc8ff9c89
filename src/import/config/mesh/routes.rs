//! Routes, whatever proxy has them: which of them a call takes, and so which policy it has.

use super::super::tree::Node;
use crate::routes::{Paths, Route as Way};
use crate::settings::{CallSettings, Slot};
use crate::system::{Sourced, System};

pub(in crate::config) const UNREACHABLE: &str =
    "this route is unreachable: an earlier one matches all requests";
pub(in crate::config) const MIRRORED: &str = "mirrors requests: the mirrored load is left out";

/// The note about a route that needs this of a request.
pub(in crate::config) fn conditional(key: &str) -> String {
    format!("applies to some requests only (`{key}`), and their share is unknown: it is left out")
}

/// The layers of a policy, as the model language writes them.
pub(in crate::config) type Layers = Vec<(Slot, Sourced<String>)>;

/// Labels by their keys.
pub(in crate::config) type Labels = Vec<(String, String)>;

/// Says why a setting is not in the model, if the file has it.
pub(in crate::config) fn leave_out(node: &Node, text: impl Into<String>, system: &mut System) {
    if node.exists() {
        node.dismiss_all();
        system.note_at(node, text);
    }
}

/// The paths that a regular expression matches whole.
pub(in crate::config) fn matching(regex: &str) -> Paths {
    match regex.trim_start_matches('^').trim_end_matches('$') {
        ".*" | "/.*" | "/(.*)" | "/?(.*)" => Paths::all(),
        regex => Paths::Pattern(format!("^(?:{regex})$")),
    }
}

/// The paths by the one of these values that is set.
pub(in crate::config) fn paths(exact: &Node, prefix: &Node, regex: &Node) -> Option<Paths> {
    let exact = exact.text().map(|text| Paths::Exact(text.to_owned()));
    (exact.or(prefix.text().map(beginning))).or(regex.text().map(matching))
}

pub(in crate::config) fn beginning(prefix: &str) -> Paths {
    Paths::Prefix(format!("/{}", prefix.trim_start_matches('/')))
}

/// The paths as the service gets them, if a route replaces what it has matched.
pub(in crate::config) fn rewritten(paths: Paths, replacement: &Node) -> Paths {
    match (paths, replacement.text()) {
        (Paths::Exact(_), Some(text)) => Paths::Exact(text.to_owned()),
        (Paths::Prefix(_), Some(text)) => beginning(text),
        (paths, _) => paths,
    }
}

pub(in crate::config) struct Route<'a> {
    pub node: &'a Node,
    /// One of them must match.
    pub paths: Vec<Paths>,
    pub targets: Vec<Target>,
    /// What it injects into requests.
    pub faults: Vec<Sourced<String>>,
}

/// Where a route sends some of its requests.
#[derive(Clone)]
pub(in crate::config) struct Target {
    pub service: String,
    /// Those of the pods that get them; empty for all.
    pub labels: Labels,
    /// `None` if the route has one target.
    pub weight: Option<u32>,
    pub layers: Layers,
    /// The retry layer of requests that must not be sent twice, where it differs.
    pub retry_of_writes: Option<Sourced<String>>,
}

impl Target {
    /// All pods of a service, which get all requests.
    pub(in crate::config) fn new(service: &str, layers: Layers) -> Self {
        Self {
            service: service.to_owned(),
            labels: Vec::new(),
            weight: None,
            layers,
            retry_of_writes: None,
        }
    }
}

impl<'a> Route<'a> {
    /// Leaves out the targets that get nothing.
    pub(in crate::config) fn new(
        node: &'a Node,
        paths: Vec<Paths>,
        mut targets: Vec<Target>,
    ) -> Self {
        targets.retain(|target| target.weight != Some(0));
        Self {
            node,
            paths,
            targets,
            faults: Vec::new(),
        }
    }

    pub(in crate::config) fn is_for_all(&self) -> bool {
        self.paths.contains(&Paths::all())
    }

    fn target(&self, service: &str) -> Option<&Target> {
        self.targets.iter().find(|to| to.service == service)
    }

    /// What it does with requests to a service, for each of its paths.
    pub(in crate::config) fn ways(&self, service: &str) -> Vec<Way> {
        let way = |paths: &Paths| {
            let target = self.target(service)?;
            let mut way = Way::new(paths.clone(), CallSettings::to(service));
            way.settings.layers.clone_from(&target.layers);
            way.retry_of_writes.clone_from(&target.retry_of_writes);
            Some(way)
        };
        self.paths.iter().filter_map(way).collect()
    }
}

/// Whether no route leads to a service that this one does not.
pub(in crate::config) fn is_only(route: &Route<'_>, routes: &[Route<'_>]) -> bool {
    (services(routes).iter()).all(|service| route.target(service).is_some())
}

/// The services to which routes lead, each once.
pub(in crate::config) fn services<'a>(routes: &'a [Route<'_>]) -> Vec<&'a str> {
    let mut services = Vec::new();
    for target in routes.iter().flat_map(|route| &route.targets) {
        if !services.contains(&&*target.service) {
            services.push(&*target.service);
        }
    }
    services
}

/// The route that stands for all to a service: that for any path, or else the first.
pub(super) fn usual<'a, 'b>(routes: &'a [Route<'b>], service: &str) -> Option<&'a Route<'b>> {
    let own = || {
        routes
            .iter()
            .filter(|route| route.target(service).is_some())
    };
    own().find(|route| route.is_for_all()).or(own().next())
}

/// Gives calls the policies of their routes, which are in the order in which they are tried. `callers` names those
/// who reach a service by them; `None` is anyone.
pub(in crate::config) fn add_settings(
    routes: &[Route<'_>],
    callers: impl Fn(&str, &System) -> Vec<Option<String>>,
    system: &mut System,
) {
    for to in services(routes) {
        let own = routes.iter().flat_map(|route| {
            let ways = route.ways(to).into_iter();
            ways.map(|way| (route.node, way))
        });
        let own: Vec<(&Node, Way)> = own.collect();
        let ways: Vec<&Way> = own.iter().map(|(_, way)| way).collect();
        let Some(widest) = crate::routes::widest(&ways) else {
            continue;
        };
        let (mut taken, mut all) = (Vec::new(), Vec::new());
        for endpoint in &system.service(to).endpoints {
            let traced = endpoint.route.as_deref();
            let way = traced.and_then(|traced| crate::routes::taking(&ways, traced));
            let way = way.unwrap_or(widest);
            taken.push(way);
            all.push(way.settings_for(&endpoint.name, traced));
        }
        if all.iter().all(|own| own.layers == widest.settings.layers) {
            (taken, all) = (vec![widest], vec![widest.settings.clone()]);
        }
        for (node, way) in &own {
            if !taken.iter().any(|known| known.is_like(way)) {
                let text = format!(
                    "no trace shows requests to {to} on this route: its timeouts and retries are left out, and those of another route apply"
                );
                system.note_at(node, text);
            }
        }
        all.retain(|settings| !settings.layers.is_empty());
        for from in callers(to, system) {
            for mut settings in all.iter().cloned() {
                settings.from.clone_from(&from);
                system.settings.push(settings);
            }
        }
    }
}

/// Orders routes as Gateway API and Ingresses try them: exact paths first, then the longest prefix.
pub(in crate::config) fn sort(routes: &mut [Route<'_>]) {
    let rank = |paths: &Paths| match paths {
        Paths::Exact(_) => 0,
        Paths::Pattern(_) => 1,
        Paths::Prefix(prefix) => usize::MAX - prefix.len(),
    };
    routes.sort_by_key(|route| route.paths.iter().map(rank).max());
}
