//! The objects of all manifests as a cluster would have them: each once, and in a namespace.

use crate::document::Notes;
use crate::document::{Node, unread};
use crate::files::Files;
use sorted::{SortedMap, SortedSet};
use system::{System, Weight};

/// The kinds of route in Gateway API.
pub(crate) const ROUTES: [&str; 5] = ["HTTPRoute", "GRPCRoute", "TCPRoute", "TLSRoute", "UDPRoute"];

pub(super) struct Object {
    /// Empty if no file names one.
    pub(super) namespace: String,
    pub(super) kind: String,
    pub(super) name: String,
    pub(super) node: Node,
}

pub(crate) struct Objects {
    pub(super) all: Vec<Object>,
    /// By namespace, kind and name.
    places: SortedMap<[String; 3], usize>,
}

impl Objects {
    pub(super) fn new(nodes: Vec<Node>, files: &Files, system: &mut System) -> Self {
        let named: SortedSet<&str> = nodes.iter().filter_map(namespace).collect();
        // An object without a namespace goes where `kubectl apply --namespace` puts it.
        let usual = match (&*files.namespaces, named.first()) {
            ([only], _) => only.clone(),
            (_, Some(only)) if named.len() == 1 => (*only).to_owned(),
            (_, Some(_)) => "default".into(),
            (_, None) => String::new(),
        };
        let (mut all, mut places) = (Vec::new(), SortedMap::new());
        for node in nodes {
            let object = Object {
                namespace: namespace(&node).unwrap_or(&usual).to_owned(),
                kind: kind(&node),
                name: node.at("metadata.name").str().to_owned(),
                node,
            };
            let key = [&object.namespace, &object.kind, &object.name].map(String::clone);
            let place = *places.entry(key).or_insert(all.len());
            // An object without a name gets one when it is created.
            if place == all.len() || object.name.is_empty() {
                all.push(object);
            } else {
                let text = "is defined twice: the last one applies, as with `kubectl apply`";
                system.note_at(&object.node, text);
                let earlier = std::mem::replace(&mut all[place], object).node;
                if earlier.json(true) == all[place].node.json(true) {
                    unread::settle(&earlier, system);
                } else {
                    let reason = "objects that are defined again later are left out; import only the files that you deploy";
                    system
                        .ledger
                        .enter(Weight::Unknown, reason, earlier.file(), []);
                }
            }
        }
        Self { all, places }
    }

    pub(super) fn get(&self, namespace: &str, kind: &str, name: &str) -> Option<&Object> {
        let place = self.places.get(&[namespace, kind, name].map(str::to_owned));
        place.map(|place| &self.all[*place])
    }

    /// Those of these kinds, in the order of the files.
    pub(super) fn of<'a>(&'a self, kinds: &[&str]) -> impl Iterator<Item = &'a Object> {
        let all = self.all.iter();
        all.filter(move |object| kinds.contains(&&*object.kind))
    }

    /// The kind and the content of each.
    pub(crate) fn with_kinds(&self) -> impl Iterator<Item = (&str, &Node)> {
        self.all.iter().map(|object| (&*object.kind, &object.node))
    }

    /// The content of those of these kinds.
    pub(crate) fn nodes<'a>(&'a self, kinds: &[&str]) -> impl Iterator<Item = &'a Node> {
        self.of(kinds).map(|object| &object.node)
    }

    /// Those of this kind in one namespace, by name.
    pub(super) fn within<'a>(
        &'a self,
        namespace: &str,
        kind: &str,
    ) -> impl Iterator<Item = &'a Object> {
        let from = self
            .places
            .range([namespace, kind, ""].map(str::to_owned)..);
        let own = from.take_while(move |([one, other, _], _)| one == namespace && other == kind);
        own.map(|(_, place)| &self.all[*place])
    }

    /// Whether an object was made for one of these kinds that is imported, too.
    pub(super) fn is_part_of(&self, object: &Object, kinds: &[&str]) -> bool {
        let has = |kind: &str, name: &str| {
            kinds.contains(&kind) && self.get(&object.namespace, kind, name).is_some()
        };
        object.owner().is_some_and(|(kind, name)| {
            let is_above = |above: &&str| has(above, without_hash(name));
            has(kind, name)
                || kind == "ReplicaSet" && ["Deployment", "Rollout"].iter().any(is_above)
        })
    }
}

impl Object {
    /// Kind and name of the object that made this one.
    pub(super) fn owner(&self) -> Option<(&str, &str)> {
        let owner = self.node.at("metadata.ownerReferences").items().first()?;
        Some((owner.get("kind").str(), owner.get("name").str()))
    }

    /// The name that people know: for a pod or a ReplicaSet, that of what it was made for.
    pub(super) fn known_name(&self) -> &str {
        match (&*self.kind, self.owner()) {
            ("Pod", Some(("ReplicaSet", name))) => without_hash(name),
            ("Pod" | "ReplicaSet", Some((kind, name))) if kind != "Node" => name,
            _ => &self.name,
        }
    }
}

/// The kind of an object, with its API if other software uses the name of a kind that is read.
fn kind(node: &Node) -> String {
    let (kind, version) = (node.get("kind").str(), node.get("apiVersion").str());
    let Some((group, _)) = version.split_once('/') else {
        return kind.to_owned();
    };
    let is_other = match kind {
        "Service" => true,
        "VirtualService" | "DestinationRule" | "ServiceEntry" => group != "networking.istio.io",
        "Ingress" => !matches!(group, "networking.k8s.io" | "extensions"),
        _ if kind == "Gateway" || ROUTES.contains(&kind) => group != "gateway.networking.k8s.io",
        _ => false,
    };
    if is_other {
        format!("{kind} of {version}")
    } else {
        kind.to_owned()
    }
}

fn namespace(node: &Node) -> Option<&str> {
    node.at("metadata.namespace")
        .text()
        .filter(|name| !name.is_empty())
}

/// The name of a Deployment in that of its ReplicaSet.
fn without_hash(name: &str) -> &str {
    name.rsplit_once('-').map_or(name, |(name, _)| name)
}
