//! Gives `preset: eureka` to the services that register, from their own settings and those of their callers and server.

use system::eureka::{EXPIRATION, Eureka, Party, RENEWAL, SETTINGS, Setting};
use system::notation::FlowMap;
use system::{Origin, Service, Site, System};

pub(super) fn add(system: &mut System) {
    let server = server(system);
    let mut sites = Vec::new();
    for name in system.names_of(|service| {
        service
            .eureka
            .as_ref()
            .is_some_and(|eureka| eureka.registers)
    }) {
        let fetches =
            |service: &Service| service.eureka.as_ref().is_some_and(|eureka| eureka.fetches);
        let calls = |service: &Service| service.calls().any(|(to, _)| to == name);
        let client = Client {
            callers: system.names_of(|service| calls(service) && fetches(service)),
            strangers: system.names_of(|service| calls(service) && !fetches(service)),
            server: server.clone(),
            name,
        };
        client.add(system);
        sites.extend(client.sites(system));
    }
    if let Some(known) = &mut system.sites {
        known
            .all
            .retain(|site| SETTINGS.iter().all(|setting| setting.path() != site.value));
        known.all.extend(sites);
    }
}

/// The service that clients name as their server, or else one that looks like it.
fn server(system: &mut System) -> Option<String> {
    let all = || {
        system
            .services
            .iter()
            .filter_map(|service| service.eureka.as_ref())
    };
    all().next()?;
    let mut servers =
        system.names_of(|service| all().any(|eureka| eureka.servers.contains(&service.name)));
    if servers.is_empty() {
        servers = system.names_of(|service| {
            service
                .eureka
                .as_ref()
                .is_some_and(|eureka| eureka.seems_server)
        });
    }
    let first = servers.first().cloned();
    if first
        .as_ref()
        .and_then(|name| eureka_of(system, name))
        .is_none()
    {
        system.doubt("Eureka", "no file has the settings of its server, so the model has their defaults. Import them, too");
    }
    if first
        .as_ref()
        .is_some_and(|name| system.service(name).autoscaler.is_some())
    {
        system.doubt(
            "Eureka",
            "its server is autoscaled, which a registry cannot be in a model: this one never fails",
        );
    }
    if let [first, _, ..] = &servers[..] {
        let (all, count) = (servers.join(", "), servers.len());
        system.doubt("Eureka", format!("of its servers {all}, the model uses only {first}. If they are peers, give that {count} `instances`"));
    }
    first
}

fn eureka_of<'a>(system: &'a System, name: &str) -> Option<&'a Eureka> {
    system.find(name)?.eureka.as_ref()
}

/// A service that registers.
struct Client {
    name: String,
    server: Option<String>,
    /// The services that call it: those that fetch the registry, and the others.
    callers: Vec<String>,
    strangers: Vec<String>,
}

impl Client {
    fn add(&self, system: &mut System) {
        let (name, is_asked) = (&self.name, !self.callers.is_empty());
        let has_other = system.service(name).get("discovery").is_some();
        if !is_asked && (has_other || !self.strangers.is_empty()) {
            return system.note(name, "registers with Eureka, but no client of Eureka calls it: self-preservation does not count it in the model");
        } else if has_other || !self.strangers.is_empty() {
            system.doubt(name, "all its callers are assumed to find it through Eureka, so readiness probes and the health checks of proxies are left out");
        }
        let registry = self
            .server
            .as_ref()
            .filter(|server| system.service(server).autoscaler.is_none());
        let mut keys = FlowMap::new("preset", "eureka").with_some("registry", registry);
        let mut renewal = String::new();
        for setting in &SETTINGS {
            let mut value = self.value(setting, system);
            if setting.key == RENEWAL {
                renewal.clone_from(&value);
            } else if setting.key == EXPIRATION && amount(&value) < amount(&renewal) {
                system.doubt(name, format!("its lease of {value} is shorter than its renewal interval, so Eureka may evict healthy instances. The model has {renewal}"));
                value.clone_from(&renewal);
            }
            let is_stated = |owner: &String| {
                eureka_of(system, owner).is_some_and(|eureka| eureka.value(setting.key).is_some())
            };
            let is_needed = value != setting.default || self.owners(setting).iter().any(is_stated);
            keys = keys.with_some(setting.key, is_needed.then_some(value));
        }
        let has_users = system
            .workloads
            .iter()
            .any(|workload| workload.service == *name);
        let service = system.service(name);
        if let Some(origin) = service.eureka.as_ref().map(|eureka| eureka.origin.clone()) {
            service.set(
                "discovery",
                keys.with_some("workloads_bypass", has_users.then_some(true)),
                origin,
            );
        }
        if is_asked && service.declared("balancer").is_none() {
            service.set(
                "balancer",
                "round_robin",
                Origin::Default("Spring Cloud LoadBalancer".into()),
            );
        }
    }

    /// The services whose files have a setting for it.
    fn owners(&self, setting: &Setting) -> &[String] {
        match setting.party {
            Party::Instance => std::slice::from_ref(&self.name),
            Party::Caller => &self.callers,
            Party::Server => self.server.as_slice(),
        }
    }

    /// Of callers that differ, the slowest counts.
    fn value(&self, setting: &Setting, system: &mut System) -> String {
        let stated = |owner: &String| Some(&*eureka_of(system, owner)?.value(setting.key)?.value);
        let values = Vec::from_iter(
            self.owners(setting)
                .iter()
                .map(|owner| stated(owner).unwrap_or(setting.default)),
        );
        let longest = values
            .iter()
            .copied()
            .max_by(|one, other| amount(one).total_cmp(&amount(other)));
        let longest = longest.unwrap_or(setting.default).to_owned();
        if values.iter().any(|value| amount(value) != amount(&longest)) {
            let property = setting.property;
            system.doubt(&self.name, format!("its callers differ in `{property}`: the model has the longest, {longest}, for all"));
        }
        longest
    }

    /// Where its values can be added, which is mostly in the files of others.
    fn sites(&self, system: &System) -> Vec<Site> {
        let all = system.sites.iter().flat_map(|sites| &sites.all);
        let own = all.filter(|site| {
            SETTINGS.iter().any(|setting| {
                setting.path() == site.value && self.owners(setting).contains(&site.service)
            })
        });
        Vec::from_iter(own.map(|site| Site {
            service: self.name.clone(),
            ..site.clone()
        }))
    }
}

fn amount(text: &str) -> f64 {
    model::parse_quantity(text).map_or(0.0, |(_, amount)| amount)
}
