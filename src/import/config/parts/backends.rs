//! Which service is behind the route of a proxy or a gateway. Its file may be written for another environment than the
//! deployment files, in which the same service has another host.

use super::likeness::most_like;
use super::settings::{ask, ask_for_alias, named_in_code};
use crate::document::Node;
use crate::document::Notes;
use crate::files::addresses::is_local;
use crate::files::{Files, is_loopback, is_socket};
use sorted::SortedSet;
use system::machines::Placement;
use system::notation::names;
use system::roles::Role;
use system::{Origin, System};

/// The servers to which a proxy passes requests.
#[derive(Clone, Copy)]
pub(crate) struct Backend<'a> {
    pub(crate) proxy: &'a str,
    /// What the proxy calls them.
    pub(crate) name: &'a str,
    pub(crate) addresses: &'a [&'a str],
    pub(crate) place: &'a Node,
}

impl Backend<'_> {
    /// Its service. One that is new is named after the servers.
    pub(crate) fn service(&self, files: &Files, system: &mut System) -> String {
        if let Some(service) = self.beside_proxy(files, system) {
            return service;
        }
        let behind_socket = |address: &&str| files.behind_socket(self.proxy, address);
        let service = (self.addresses.iter().find_map(behind_socket))
            .unwrap_or_else(|| files.of_servers(self.addresses, self.name));
        let known = self.addresses.iter().filter_map(|address| {
            behind_socket(address).or_else(|| files.service(address).map(str::to_owned))
        });
        for other in SortedSet::from_iter(known.filter(|other| *other != service)) {
            let text = format!(
                "this group also has servers of {other}: in the model, all its requests go to {service}"
            );
            system.note_at(self.place, text);
        }
        self.deployed_or(service, files, system)
    }

    /// Its service, if it is in an application's settings. Those are often for a developer's machine, and add no service
    /// to the deployed ones.
    pub(crate) fn known_service(&self, files: &Files, system: &mut System) -> Option<String> {
        let to = files.of_servers(self.addresses, self.name);
        if files.hosts.values().all(|service| service == self.proxy) || system.find(&to).is_some() {
            // Deployed, it has another address than this one, which no file shows.
            if self
                .neighbours(files)
                .is_some_and(|beside| !beside.contains(&*to))
            {
                return Some(self.assume(to, system));
            }
            return Some(to);
        }
        let is_remote = self
            .addresses
            .iter()
            .any(|address| !is_local(host(address)));
        self.likely(&to, files, system)
            .or_else(|| (is_remote && files.described.is_empty()).then_some(to))
            .or_else(|| ask(self.proxy, self.name, self.place, system))
    }

    /// Its service, if its name is that of an application in a registry.
    pub(crate) fn registered(&self, files: &Files, system: &mut System) -> String {
        match named_in_code(self.proxy, self.name, self.place, files, system) {
            Some(to) if to.origin.is_assumed() => self.assume(to.value, system),
            Some(to) => to.value,
            None => self.deployed_or(files.service_or_new(self.name), files, system),
        }
    }

    /// Its service, if the proxy is a sidecar of that. The name of another deployed service makes this a doubt.
    pub(crate) fn own_service(&self, files: &Files, system: &mut System) -> String {
        if let Some(given) = system.alias(self.proxy, self.name) {
            return given;
        }
        let named = names::service(self.name);
        if named != self.proxy && files.described.contains_key(&named) {
            self.doubt_loopback(self.proxy, system);
        }
        self.proxy.to_owned()
    }

    fn doubt_loopback(&self, service: &str, system: &mut System) {
        let (addresses, proxy) = (self.addresses.join(", "), self.proxy);
        let text = format!(
            "{addresses} is in the container of {proxy}: {service} stands for what listens there. If that is another \
             service, add `--alias {}=SERVICE`",
            self.name
        );
        system.doubt_at(self.place, text);
    }

    /// The services in the network of the proxy's container, if all of its addresses stay there.
    fn neighbours<'a>(&self, files: &'a Files) -> Option<SortedSet<&'a str>> {
        let is_loopback = self.addresses.iter().all(|address| is_loopback(address));
        (files.beside(self.proxy)).filter(|_| is_loopback && !self.addresses.is_empty())
    }

    /// Its service, if it is in the network of the proxy's container: the only other one there, or else a process that
    /// no deployment file has.
    fn beside_proxy(&self, files: &Files, system: &mut System) -> Option<String> {
        let mut others = self.neighbours(files)?;
        others.remove(self.proxy);
        if let Some(given) = system.alias(self.proxy, self.name) {
            return Some(given);
        } else if others.len() == 1 {
            return others.first().map(|only| (*only).to_owned());
        }
        // The name of the group may be that of another container.
        let mut service = names::service(self.name);
        if files.described.contains_key(&service) || is_loopback(self.name) {
            service = names::service(&format!("{}-app", self.proxy));
        }
        // Each container of the proxy has these processes, on the same machine.
        let container = system.service(self.proxy).clone();
        let process = system.service(&service);
        if !process.is_traced() {
            process.instances = container.instances.map(|mut count| {
                count.value = count.value.saturating_mul(self.addresses.len() as u32);
                count
            });
            // The requests for CPU and memory are those of the whole container, which has them already.
            process.placement = Placement {
                cpu: None,
                memory: None,
                ..container.placement
            };
        }
        self.doubt_loopback(&service, system);
        Some(service)
    }

    /// The deployed service that it is likely to be, or else `service`.
    pub(crate) fn deployed_or(
        &self,
        service: String,
        files: &Files,
        system: &mut System,
    ) -> String {
        if let Some(service) = self.beside_proxy(files, system) {
            return service;
        }
        let is_known =
            |name: &str| files.described.contains_key(name) || files.service(name).is_some();
        // Recordings show better than names which service is behind a proxy.
        let is_recorded = !system.workloads.is_empty();
        if is_known(&service)
            || is_recorded
            || files.described.is_empty()
            || !Role::of(&service, "").is_service()
        {
            return service;
        }
        let service = self.likely(&service, files, system).unwrap_or(service);
        if !is_known(&service) {
            let text = "a proxy names this service, but no deployment file has it: \
                        it may be a second name of a deployed one";
            system.doubt(&service, text);
            ask_for_alias(self.proxy, self.name, system);
        }
        service
    }

    /// The service that the user has given for it, or the one whose name is most like its own or like `service`.
    fn likely(&self, service: &str, files: &Files, system: &mut System) -> Option<String> {
        if let Some(given) = system.alias(self.proxy, self.name) {
            return Some(given);
        }
        // `orders-redis` is not `orders`.
        let is_store = Role::of(service, "") == Role::Store;
        if is_store || self.addresses.iter().any(|address| has_domain(address)) {
            return None;
        }
        let alike = |name| most_like(name, self.proxy, files, system);
        let to = alike(service).or_else(|| alike(self.name))?;
        let name = self.name;
        let text = format!("`{name}` is assumed to be {to}; `--alias {name}=SERVICE` changes that");
        system.doubt(self.proxy, text);
        Some(self.assume(to, system))
    }

    /// Marks the route as a guess unless traces show the calls, and returns the service.
    fn assume(&self, to: String, system: &mut System) -> String {
        let why = format!(
            "no other service fits `{}` ({})",
            self.name,
            self.place.location()
        );
        let proxy = system.service(self.proxy);
        if !proxy.is_traced() {
            proxy.assumed_calls.insert(to.clone(), Origin::Assumed(why));
        }
        to
    }
}

fn host(address: &str) -> &str {
    address.split(':').next().unwrap_or_default()
}

/// Whether an address may be outside of the system: `maps.example.com` is not the service `shop-maps`.
fn has_domain(address: &str) -> bool {
    let host = host(address);
    let is_inside =
        is_socket(address) || is_local(host) || host.split('.').any(|label| label == "svc");
    host.contains('.') && host.contains(char::is_alphabetic) && !is_inside
}
