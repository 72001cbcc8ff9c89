//! Finds the service of the traces that runs in a container, which often has another name.

use super::document::Node;
use sorted::SortedMap;
use system::notation::names;
use system::{System, roles};

/// The services of traces, by the names that containers may have.
pub(super) struct Traced {
    /// Those that traces report for themselves and for their platform; `None` if several services have the same.
    names: SortedMap<String, Option<String>>,
    /// The number of containers of each kind of data store.
    stores: SortedMap<&'static str, usize>,
    /// The store that traces could only call after its caller, if there is exactly one.
    unnamed_store: Option<String>,
}

/// What a manifest or a Compose file says about the names of a container.
pub(super) struct Identity<'a> {
    /// Its own name, then its host names.
    pub(super) names: &'a [String],
    /// The name under which it reports spans.
    pub(super) reported: Option<&'a str>,
    pub(super) image: &'a str,
}

impl Traced {
    /// `images` are those of all containers.
    pub(super) fn new<'a>(system: &System, images: impl Iterator<Item = &'a str>) -> Self {
        let traced = || system.services.iter().filter(|service| service.is_traced());
        let mut names: SortedMap<String, Option<String>> = SortedMap::new();
        for service in traced() {
            for alias in &service.aliases {
                let own = Some(service.name.clone());
                let known = names.entry(alias.clone()).or_insert(own.clone());
                known.take_if(|known| Some(&*known) != own.as_ref());
            }
        }
        names.extend(traced().map(|service| (service.name.clone(), Some(service.name.clone()))));
        let mut stores = SortedMap::new();
        for name in images.filter_map(roles::store).flatten() {
            *stores.entry(*name).or_default() += 1;
        }
        let mut unnamed = traced().filter(|service| {
            service.is_store
                && service
                    .name
                    .strip_suffix("-store")
                    .is_some_and(|caller| names.contains_key(caller))
        });
        let unnamed_store = unnamed
            .next()
            .filter(|_| unnamed.next().is_none())
            .map(|service| service.name.clone());
        Self {
            names,
            stores,
            unnamed_store,
        }
    }

    /// The traced service that reports spans from this container, or is called at one of its names. Traces call a data
    /// store after its kind if they lack its host: that is the container if there is no other of this kind.
    pub(super) fn find(&self, identity: &Identity<'_>) -> Option<&str> {
        let of = |name: &str| self.names.get(&names::service(name))?.as_deref();
        let reported = identity
            .reported
            .and_then(|name| of(name).or_else(|| of(names::host(name))));
        let store = || {
            let mut kinds = roles::store(identity.image)?.iter();
            kinds.find_map(|kind| of(kind).filter(|_| self.stores.get(kind) == Some(&1)))
        };
        let own = || identity.names.iter().find_map(|name| of(name));
        // Statements that name neither host nor kind go to the only SQL database.
        let unnamed = || {
            const SQL: [&str; 3] = ["postgres", "mysql", "mssql"];
            let is_sql = roles::store(identity.image)?
                .iter()
                .any(|kind| SQL.contains(kind));
            let count: usize = SQL.iter().filter_map(|kind| self.stores.get(kind)).sum();
            self.unnamed_store
                .as_deref()
                .filter(|_| is_sql && count == 1)
        };
        reported.or_else(own).or_else(store).or_else(unnamed)
    }
}

/// The name under which a container with these variables reports spans. `OTEL_SERVICE_NAME` comes before
/// `OTEL_RESOURCE_ATTRIBUTES`, as in OpenTelemetry's specification of variables.
pub(super) fn reported_name(variables: &[(String, String, &Node)]) -> Option<String> {
    let value = |wanted: &str| {
        let found = variables.iter().rfind(|(key, _, _)| key == wanted);
        found
            .map(|(_, value, _)| value.trim())
            .filter(|value| !value.is_empty())
    };
    let among = |variable: &str, joint: char, wanted: &str| {
        let mut pairs = value(variable)?
            .split(joint)
            .filter_map(|pair| pair.split_once('='));
        pairs.find_map(|(key, value)| (key.trim() == wanted).then_some(value.trim()))
    };
    among("JAVA_TOOL_OPTIONS", ' ', "-Dotel.service.name")
        .or_else(|| value("OTEL_SERVICE_NAME"))
        .or_else(|| among("OTEL_RESOURCE_ATTRIBUTES", ',', "service.name"))
        .or_else(|| value("JAEGER_SERVICE_NAME"))
        .or_else(|| value("SPRING_APPLICATION_NAME"))
        .map(str::to_owned)
}
