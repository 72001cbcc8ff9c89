//! Recognises services that are instances of one: people write one for each, as instances of Compose have no addresses
//! of their own.

use super::{Service, environment, hosts, image, volumes};
use crate::files::addresses::{addresses, is_own_address};
use crate::files::sockets::{Mounts, listeners};
use crate::files::{Files, is_loopback, is_socket, local_port};
use sorted::{Order, SortedMap, SortedSet};
use system::System;
use system::notation::names::Spellings;

/// The name of each service in the model. Services are instances of one if a proxy balances requests among them, or if
/// their names differ only by a number, and they have the same image and refer to the same addresses. `reader` finds the
/// service that reads a file; `traced` has what traces call each service.
pub(super) fn names(
    services: &[Service],
    traced: &[Option<String>],
    reader: &dyn Fn(usize) -> Option<usize>,
    files: &mut Files,
    system: &mut System,
) -> Vec<String> {
    let mut groups = Groups((0..services.len()).collect());
    let pools = balanced(services, reader, files, &mut groups);
    let likenesses = Vec::from_iter(services.iter().map(|service| Likeness::new(service, files)));
    let places = SortedMap::from_iter(services.iter().map(|service| &*service.name).zip(0..));
    let pooled = SortedSet::from_iter(pools.iter().map(|pool| groups.first(pool.first)));
    let is_pooled =
        Vec::from_iter((0..services.len()).map(|at| pooled.contains(&groups.first(at))));
    let mut firsts = SortedMap::new();
    for (at, likeness) in likenesses.iter().enumerate() {
        let first = *firsts.entry(likeness).or_insert(at);
        // Traces may tell them apart, and so may a proxy that has a group for each.
        let is_apart = traced[first] != traced[at] || is_pooled[first] && is_pooled[at];
        if !is_apart && !places.contains_key(likeness.stem) && !likeness.image.is_empty() {
            groups.join(first, at);
        }
    }
    let mut names = vec![String::new(); services.len()];
    let mut spellings = Spellings::new(services.iter().map(|service| &*service.name));
    for members in groups.all() {
        let pool = pools.iter().find(|pool| members.contains(&pool.first));
        let own = Vec::from_iter(members.iter().map(|at| &*services[*at].name));
        let is_free = |name: &str| places.get(name).is_none_or(|at| members.contains(at));
        let found = members.iter().find_map(|at| traced[*at].clone());
        let name = found.unwrap_or_else(|| spellings.of(common_name(&own, pool, is_free)));
        let why = match pool {
            Some(_) => "a proxy balances requests among them",
            None if hosts::traefik_service(&services[members[0]]).is_some() => {
                "Traefik balances requests among them"
            }
            None => "same image and same dependencies",
        };
        if members.len() > 1 {
            system.note_list(&own, format!("are instances of one service, {name}: {why}"));
        }
        for at in members {
            names[at] = traced[at].clone().unwrap_or(name.clone());
        }
    }
    let mut first_names = SortedMap::new();
    for (Likeness { stem, image, .. }, name) in likenesses.iter().zip(&names) {
        let first = *first_names.entry((stem, image)).or_insert(name);
        if first != name && !places.contains_key(stem) {
            let text = "has containers with the same image but different dependencies or routes: they become separate \
                        services";
            system.note(*stem, text);
        }
    }
    for pool in pools {
        for server in pool.servers {
            let key = Files::keys_of(&server).swap_remove(0);
            files.hosts.insert(key, names[pool.first].clone());
        }
    }
    for ((name, service), traced) in names.iter().zip(services).zip(traced) {
        if traced.is_some() && *name != service.name {
            system.note(
                &service.name,
                format!("the same service, called {name} in the model"),
            );
        }
        files.hosts.insert(name.clone(), name.clone());
    }
    names
}

/// For each service an earlier one of its group, or itself.
struct Groups(Vec<usize>);

impl Groups {
    fn first(&self, mut at: usize) -> usize {
        while self.0[at] != at {
            at = self.0[at];
        }
        at
    }

    fn join(&mut self, one: usize, other: usize) {
        let (one, other) = (self.first(one), self.first(other));
        self.0[one.max(other)] = one.min(other);
    }

    /// The services of each group.
    fn all(&self) -> impl Iterator<Item = Vec<usize>> {
        let mut groups: SortedMap<usize, Vec<usize>> = SortedMap::new();
        for at in 0..self.0.len() {
            groups.entry(self.first(at)).or_default().push(at);
        }
        groups.into_values()
    }
}

/// Servers among which a proxy divides requests.
struct Pool {
    name: String,
    servers: Vec<String>,
    /// The first of the services that they are.
    first: usize,
}

/// Joins the services among which a proxy divides requests.
fn balanced(
    services: &[Service],
    reader: &dyn Fn(usize) -> Option<usize>,
    files: &Files,
    groups: &mut Groups,
) -> Vec<Pool> {
    let mut places = SortedMap::new();
    for (at, service) in services.iter().enumerate() {
        for name in hosts::names(service) {
            places.insert(name, at);
        }
    }
    for (at, service) in services.iter().enumerate() {
        let ports = hosts::published(&service.node).into_iter();
        let ports = ports.map(|(port, _)| format!(":{port}"));
        for name in hosts::aliases(service, files).into_iter().chain(ports) {
            places.entry(name).or_insert(at);
        }
    }
    // Traefik divides requests among containers whose labels name one service.
    let mut labelled = SortedMap::new();
    for (at, service) in services.iter().enumerate() {
        if let Some(name) = hosts::traefik_service(service) {
            groups.join(*labelled.entry(name).or_insert(at), at);
        }
    }
    let mounts = Vec::from_iter(
        services
            .iter()
            .map(|it| volumes::mounts(it, services, files)),
    );
    let mut pools = Vec::new();
    for proxy in &files.proxies {
        // In a network of its own, a proxy reaches no published port at `127.0.0.1`.
        let is_apart = reader(proxy.file).is_some_and(|at| !hosts::is_on_machine(&services[at]));
        for (name, servers) in &proxy.pools {
            let mut servers = servers.clone();
            servers.retain(|server| !is_apart || !is_loopback(server));
            let found = servers.iter().filter_map(|server| {
                let mut keys = Files::keys_of(server).into_iter();
                let named = keys.find_map(|key| places.get(&*key)).copied();
                match reader(proxy.file) {
                    Some(proxy) => listener(server, proxy, named, &mounts),
                    None => named,
                }
            });
            let mut found: Vec<usize> = found.collect();
            let is_local = |server: &String| local_port(server).is_some() || is_socket(server);
            if found.is_empty() && servers.iter().all(is_local) {
                let near = reader(proxy.file).map(|proxy| beside(services, proxy));
                found = near
                    .filter(|near| near.len() == servers.len())
                    .unwrap_or_default();
            }
            if let Some((first, others)) = found.split_first() {
                others.iter().for_each(|other| groups.join(*first, *other));
                pools.push(Pool {
                    name: name.clone(),
                    servers,
                    first: *first,
                });
            }
        }
    }
    pools
}

/// The service at an address of a proxy: the one that it has `named`, unless it is a socket in a volume of others.
fn listener(address: &str, proxy: usize, named: Option<usize>, mounts: &[Mounts]) -> Option<usize> {
    let Some(source) = mounts[proxy].source_of(address) else {
        return named;
    };
    let others = mounts.iter().enumerate().filter(|(at, _)| *at != proxy);
    let found = listeners(&source, others);
    match found.len() {
        0 => named,
        1 => found.first().copied(),
        _ => named.filter(|named| found.contains(named)),
    }
}

/// The services of one image for which a proxy waits, or with which it shares a volume.
fn beside(services: &[Service], proxy: usize) -> Vec<usize> {
    let waits_for = |other: &Service| {
        let depends = services[proxy].node.get("depends_on");
        let named = depends
            .items()
            .iter()
            .any(|name| name.text() == Some(&other.name));
        named || depends.get(&other.name).exists()
    };
    let volumes = |at: usize| {
        let volumes = services[at].node.get("volumes").items().iter();
        volumes.filter_map(|volume| Some(volume.text()?.split_once(':')?.0))
    };
    let shares = |at: usize| volumes(at).any(|volume| volumes(proxy).any(|own| own == volume));
    let all = 0..services.len();
    let mut near = Vec::from_iter(all.clone().filter(|at| waits_for(&services[*at])));
    if near.is_empty() {
        near.extend(all.filter(|at| *at != proxy && shares(*at)));
    }
    let one_image = near
        .iter()
        .all(|at| image(&services[*at].node) == image(&services[near[0]].node));
    if one_image { near } else { Vec::new() }
}

/// What the instances of one service have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Likeness<'a> {
    /// The name without its number.
    stem: &'a str,
    image: String,
    /// The addresses of others.
    dependencies: Vec<String>,
}

impl<'a> Likeness<'a> {
    fn new(service: &'a Service, files: &Files) -> Self {
        let mut dependencies = Vec::new();
        for (key, value, _) in environment(&service.node, files) {
            for (address, is_url) in addresses(&value) {
                if (is_url || address.contains(':')) && !is_own_address(&key) {
                    dependencies.push(address.to_owned());
                }
            }
        }
        dependencies.order();
        Self {
            stem: stem(&service.name),
            image: image(&service.node).unwrap_or_default(),
            dependencies,
        }
    }
}

/// What the names of several services have in common, otherwise the proxy's name for them, otherwise the first name.
fn common_name<'a>(
    names: &[&'a str],
    pool: Option<&'a Pool>,
    is_free: impl Fn(&str) -> bool,
) -> &'a str {
    let shared = Some(stem(names[0]))
        .filter(|first| first.len() > 1 && names.iter().all(|name| stem(name) == *first));
    let mut known = shared.into_iter().chain(pool.map(|pool| &*pool.name));
    known
        .find(|name| names.len() > 1 && is_free(name))
        .unwrap_or(names[0])
}

/// A name without the number at its end.
fn stem(name: &str) -> &str {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    stem.trim_end_matches(['-', '_'])
}
