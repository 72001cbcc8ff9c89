//! Finds the container in which a proxy runs whose configuration is here.

use super::Files;
use super::sockets::Mounts;
use crate::document::variables::Variables;
use sorted::SortedSet;

/// What the configuration of a proxy tells before any service is known.
pub(crate) struct Proxy {
    pub(crate) file: usize,
    /// The name of the program, which its images have, too.
    pub(crate) program: &'static str,
    /// The ports on which it listens.
    pub(crate) ports: Vec<String>,
    /// The servers among which it divides requests: the name of each group, and their addresses.
    pub(crate) pools: Vec<(String, Vec<String>)>,
}

/// A container in a Compose file or a manifest.
pub(crate) struct Container {
    pub(crate) service: String,
    pub(crate) image: String,
    /// The ports that others may use.
    pub(crate) ports: Vec<String>,
    pub(crate) variables: Variables,
    pub(crate) network: Network,
    pub(crate) mounts: Mounts,
}

/// The network in which a container has its `127.0.0.1`.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Network {
    /// That of its machine, on which other containers publish their ports.
    Host,
    /// That of a service: its own, unless it has joined another.
    Of(String),
}

impl Container {
    fn runs(&self, program: &str) -> bool {
        self.image.contains(program) || self.service.contains(program)
    }

    fn listens(&self, proxy: &Proxy) -> bool {
        self.ports.iter().any(|port| proxy.ports.contains(port))
    }

    /// Whether its name says that it passes requests on.
    fn is_called_proxy(&self) -> bool {
        const WORDS: [&str; 6] = ["proxy", "lb", "balancer", "loadbalancer", "gateway", "edge"];
        let mut parts = self.service.split(['-', '_']);
        parts.any(|part| WORDS.contains(&part.trim_end_matches(|c: char| c.is_ascii_digit())))
    }
}

impl Files {
    /// Finds the containers of proxies whose files no container mounts, as they are a part of the image: by the program,
    /// the port and the name.
    pub(crate) fn find_readers(&mut self) {
        for at in 0..self.proxies.len() {
            let proxy = &self.proxies[at];
            // Servers may mount the file of their proxy with their own.
            let is_server = |reader: &str| {
                let mut addresses = proxy.pools.iter().flat_map(|(_, addresses)| addresses);
                let mut own = self.containers.iter().filter(|one| one.service == reader);
                addresses.any(|address| self.service(address) == Some(reader))
                    && !own.any(|container| container.runs(proxy.program))
            };
            if self
                .reader(proxy.file)
                .is_some_and(|reader| !is_server(reader))
            {
                continue;
            }
            let is_free = |container: &&Container| {
                let mut known = self.proxies.iter().filter_map(|one| self.reader(one.file));
                !known.any(|reader| reader == container.service)
            };
            let mut found: Vec<&Container> = self.containers.iter().filter(is_free).collect();
            let mut is_sure = false;
            let signs: [&dyn Fn(&&Container) -> bool; 3] = [
                &|container| container.runs(proxy.program),
                &|container| container.listens(proxy),
                &|container| container.is_called_proxy(),
            ];
            for sign in signs {
                let narrowed: Vec<&Container> = found.iter().copied().filter(sign).collect();
                if !narrowed.is_empty() {
                    found = narrowed;
                    is_sure = true;
                }
            }
            if let ([only], true) = (&*found, is_sure) {
                let (file, service) = (proxy.file, only.service.clone());
                self.readers.insert(file, service);
            }
        }
    }

    /// The services that a proxy reaches at `127.0.0.1`, itself among them. `None` if it is in the network of its
    /// machine, or no container runs it: then any service may have a port there.
    pub(crate) fn beside(&self, proxy: &str) -> Option<SortedSet<&str>> {
        let own = self.containers.iter().find(|one| one.service == proxy)?;
        let beside = (self.containers.iter()).filter(|one| one.network == own.network);
        (own.network != Network::Host).then(|| beside.map(|one| &*one.service).collect())
    }

    /// The major and minor version in the tag of the image of a program.
    pub(crate) fn version(&self, service: &str, program: &str) -> Option<(u32, u32)> {
        let mut containers = self.containers.iter();
        let container =
            containers.find(|one| one.service == service && one.image.contains(program))?;
        let (_, tag) = container.image.split('@').next()?.rsplit_once(':')?;
        let mut numbers = tag.split(['.', '-']).map(|number| number.parse().ok());
        // A tag without a minor version is the latest of them.
        Some((numbers.next()??, numbers.next().flatten().unwrap_or(9)))
    }

    /// The service behind a group of servers that another file of the same proxy has.
    pub(crate) fn of_pool(&self, name: &str) -> Option<String> {
        let mut pools = self.proxies.iter().flat_map(|proxy| &proxy.pools);
        let (_, servers) = pools.find(|(known, _)| known == name)?;
        let servers: Vec<&str> = servers.iter().map(|server| &**server).collect();
        Some(self.of_servers(&servers, name))
    }

    /// The service that passes requests on to all servers of this file, if none of the containers runs the file itself.
    pub(crate) fn replaced_by(&self, file: usize) -> Option<&str> {
        let servers = |proxy: &Proxy| -> Vec<Option<&str>> {
            let addresses = proxy.pools.iter().flat_map(|(_, addresses)| addresses);
            addresses.map(|address| self.service(address)).collect()
        };
        let own = self.proxies.iter().find(|proxy| proxy.file == file)?;
        let wanted = servers(own);
        if self.reader(file).is_some() || wanted.is_empty() || wanted.contains(&None) {
            return None;
        }
        let mut others = self.proxies.iter().filter(|proxy| {
            let known = servers(proxy);
            wanted.iter().all(|server| known.contains(server))
        });
        others.find_map(|proxy| self.reader(proxy.file))
    }
}
