//! The page `/config_dump` of Envoy's admin interface (`config_dump.proto`), as the static configuration that does the same.

use crate::document::{Node, Value};

/// Whether a document is such a page.
pub(crate) fn recognises(document: &Node) -> bool {
    let mut parts = document.get("configs").items().iter();
    parts.any(|part| part.get("@type").peek().contains("envoy.admin."))
}

/// The bootstrap, with all listeners and clusters in it, and with their routes and endpoints in these.
pub(crate) fn as_static(dump: &Node) -> Node {
    let found = |list: &str, path: &str| {
        let parts = dump.get("configs").items().iter();
        let items = parts.flat_map(|part| part.get(list).items());
        Vec::from_iter(
            items
                .map(|item| item.at(path))
                .filter(|node| !node.entries().is_empty()),
        )
    };
    let bootstrap = found("bootstrap", "static_resources");
    // The bootstrap has the static ones, too, but `?resource=` and `?mask=` may leave it out.
    let all = |kind: &str, fixed: Vec<&Node>, dynamic: Vec<&Node>| {
        let own = bootstrap
            .first()
            .map(|resources| resources.get(kind).items());
        let own = own.map_or(fixed, Vec::from_iter).into_iter();
        let list = Value::List(own.chain(dynamic).cloned().collect());
        (kind.to_owned(), dump.with(list))
    };
    let listeners = all(
        "listeners",
        found("static_listeners", "listener"),
        found("dynamic_listeners", "active_state.listener"),
    );
    let clusters = all(
        "clusters",
        found("static_clusters", "cluster"),
        found("dynamic_active_clusters", "cluster"),
    );
    let mut resources = dump.with(Value::Map(vec![listeners, clusters]));
    let routes = found("dynamic_route_configs", "route_config");
    let endpoints = ["dynamic_endpoint_configs", "static_endpoint_configs"]
        .map(|list| found(list, "endpoint_config"))
        .concat();
    resources.walk_mut(&mut |node| {
        let name = node.at("rds.route_config_name").peek();
        if let Some(own) = routes.iter().find(|own| own.get("name").peek() == name) {
            replace(node, "rds", "route_config", own);
        }
        let name = [node.at("eds_cluster_config.service_name"), node.get("name")].map(Node::peek);
        let name = name.into_iter().find(|name| !name.is_empty());
        if let Some(own) = endpoints
            .iter()
            .find(|own| Some(own.get("cluster_name").peek()) == name)
        {
            replace(node, "eds_cluster_config", "load_assignment", own);
        }
    });
    let parts = dump.get("configs").items().iter();
    let others = parts.flat_map(|part| part.get("bootstrap").entries());
    let others =
        others.filter(|(key, _)| !matches!(&**key, "static_resources" | "dynamic_resources"));
    let entries = others
        .cloned()
        .chain([("static_resources".to_owned(), resources)]);
    dump.with(Value::Map(entries.collect()))
}

/// Puts what a reference names in its place, if the map has that reference.
fn replace(map: &mut Node, reference: &str, key: &str, content: &Node) {
    if let Value::Map(entries) = &mut map.value
        && let Some(entry) = entries.iter_mut().find(|(known, _)| known == reference)
    {
        *entry = (key.to_owned(), content.clone());
    }
}
