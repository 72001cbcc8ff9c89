//! Routes, whatever proxy has them: which of them a call takes, and so which policy it has.

use crate::document::Node;
use crate::document::Notes;
use sorted::{Order, SortedMap};
use system::{CallSettings, Paths, Route as PathRoute, Slot, Sourced, System};

pub(crate) const UNREACHABLE: &str =
    "this route is unreachable: an earlier one matches all requests";
pub(crate) const MIRRORED: &str = "mirrors requests: the mirrored load is left out";

/// The note about a route that needs this of a request.
pub(crate) fn conditional(key: &str) -> String {
    format!("applies to some requests only (`{key}`), and their share is unknown: it is left out")
}

/// The layers of a policy, as the model language writes them.
pub(crate) type Layers = Vec<(Slot, Sourced<String>)>;

/// Labels by their keys.
pub(crate) type Labels = Vec<(String, String)>;

/// The paths that a regular expression matches whole.
pub(crate) fn matching(regex: &str) -> Paths {
    match regex.trim_start_matches('^').trim_end_matches('$') {
        ".*" | "/.*" | "/(.*)" | "/?(.*)" => Paths::all(),
        regex => Paths::Pattern(format!("^(?:{regex})$")),
    }
}

/// The paths by the one of these values that is set.
pub(crate) fn paths(exact: &Node, prefix: &Node, regex: &Node) -> Option<Paths> {
    let exact = exact.text().map(|text| Paths::Exact(text.to_owned()));
    (exact.or(prefix.text().map(beginning))).or(regex.text().map(matching))
}

pub(crate) fn beginning(prefix: &str) -> Paths {
    Paths::Prefix(format!("/{}", prefix.trim_start_matches('/')))
}

/// The paths as the service gets them, if a route replaces what it has matched.
pub(crate) fn rewritten(paths: Paths, replacement: &Node) -> Paths {
    match (paths, replacement.text()) {
        (Paths::Exact(_), Some(text)) => Paths::Exact(text.to_owned()),
        (Paths::Prefix(_), Some(text)) => beginning(text),
        (paths, _) => paths,
    }
}

pub(crate) struct Route<'a> {
    pub node: &'a Node,
    /// One of them must match.
    pub paths: Vec<Paths>,
    pub targets: Vec<Target>,
    /// What it injects into requests.
    pub faults: Vec<Sourced<String>>,
}

/// Where a route sends some of its requests.
#[derive(Clone, Default)]
pub(crate) struct Target {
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
    pub(crate) fn new(service: &str, layers: Layers) -> Self {
        Self {
            service: service.to_owned(),
            layers,
            ..Self::default()
        }
    }
}

impl<'a> Route<'a> {
    /// Leaves out the targets that get nothing.
    pub(crate) fn new(node: &'a Node, paths: Vec<Paths>, mut targets: Vec<Target>) -> Self {
        targets.retain(|target| target.weight != Some(0));
        Self {
            node,
            paths,
            targets,
            faults: Vec::new(),
        }
    }

    pub(crate) fn is_for_all(&self) -> bool {
        self.paths.contains(&Paths::all())
    }

    pub(crate) fn target(&self, service: &str) -> Option<&Target> {
        self.targets.iter().find(|to| to.service == service)
    }

    /// What it does with requests to a service, for each of its paths.
    pub(crate) fn by_path(&self, service: &str) -> Vec<PathRoute> {
        let route = |paths: &Paths| {
            let target = self.target(service)?;
            let mut route = PathRoute::new(paths.clone(), CallSettings::to(service));
            route.settings.layers.clone_from(&target.layers);
            route.retry_of_writes.clone_from(&target.retry_of_writes);
            Some(route)
        };
        self.paths.iter().filter_map(route).collect()
    }
}

/// The services to which routes lead, each with its routes in their order.
pub(crate) fn by_service<'a, 'b>(routes: &'a [Route<'b>]) -> Vec<(&'a str, Vec<&'a Route<'b>>)> {
    let (mut services, mut places) = (Vec::new(), SortedMap::new());
    for route in routes {
        for target in &route.targets {
            let place = *places.entry(&target.service).or_insert(services.len());
            if place == services.len() {
                services.push((&*target.service, Vec::new()));
            }
            services[place].1.push(route);
        }
    }
    services
}

/// Gives calls the policies of their routes, which are in the order in which they are tried. `callers` names those
/// who reach a service by them; `None` is anyone.
pub(crate) fn add_settings(
    routes: &[Route<'_>],
    callers: impl Fn(&str) -> Vec<Option<String>>,
    system: &mut System,
) {
    for (to, own) in by_service(routes) {
        let own = own
            .iter()
            .flat_map(|route| route.by_path(to).into_iter().map(|one| (route.node, one)));
        let own: Vec<(&Node, PathRoute)> = own.collect();
        let in_order: Vec<&PathRoute> = own.iter().map(|(_, route)| route).collect();
        let Some(widest) = system::routes::widest(&in_order) else {
            continue;
        };
        let (mut taken, mut all) = (Vec::new(), Vec::new());
        for endpoint in &system.service(to).endpoints {
            let traced = endpoint.route.as_deref();
            let route = traced.and_then(|traced| system::routes::taking(&in_order, traced));
            let route = route.unwrap_or(widest);
            taken.push(route);
            all.push(route.settings_for(&endpoint.name, traced));
        }
        if all.iter().all(|own| own.layers == widest.settings.layers) {
            (taken, all) = (vec![widest], vec![widest.settings.clone()]);
        }
        for (node, route) in &own {
            if !taken.iter().any(|known| known.is_like(route)) {
                let text = format!(
                    "no trace shows requests to {to} on this route: its timeouts and retries are left out, and those of \
                     another route apply"
                );
                system.doubt_at(node, text);
            }
        }
        all.retain(|settings| !settings.layers.is_empty());
        for from in callers(to) {
            for mut settings in all.iter().cloned() {
                settings.from.clone_from(&from);
                system.settings.push(settings);
            }
        }
    }
}

/// Orders routes as Gateway API and Ingresses try them: exact paths first, then the longest prefix.
pub(crate) fn sort(routes: &mut [Route<'_>]) {
    let rank = |paths: &Paths| match paths {
        Paths::Exact(_) => 0,
        Paths::Pattern(_) => 1,
        Paths::Prefix(prefix) => usize::MAX - prefix.len(),
    };
    routes.order_by_key(|route| route.paths.iter().map(rank).max());
}
