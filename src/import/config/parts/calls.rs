//! Whether the mention of a host is a call, and of which service.

use super::likeness::{likeness, most_like, only};
use crate::document::Node;
use crate::document::Notes;
use crate::files::Files;
use crate::files::addresses::{self as keys, Address, is_other_machine};
use system::notation::{Words, names};
use system::roles::{self, Role};
use system::{Origin, Service, System};

/// A text in the files of a service that may name another one.
#[derive(Clone, Copy)]
pub(crate) struct Mention<'a> {
    from: &'a str,
    source: Source<'a>,
    /// The name of the setting; empty if it has none.
    key: &'a str,
    value: &'a str,
    place: &'a Node,
}

/// Where a mention is.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Source<'a> {
    /// In a variable of its container.
    Variable,
    /// In a list of addresses that several services get, and that was likely written for another one.
    SharedVariable,
    Argument,
    /// In a file of this name whose format is unknown.
    Mounted(&'a str),
    /// In an application's own settings, which may be for a developer's machine. They may have a name for the callee.
    Settings {
        label: Option<&'a str>,
    },
    /// In what its container waits for, by `depends_on`, `links` or an init container. The value is a host.
    StartOrder,
}

/// Why a call is a guess, however plain its address is.
const KNOWS_ADDRESS: &str = "it has the address, which it may not use";

/// What becomes of one address.
enum Verdict {
    /// The service, and the reason.
    Assumed(String, &'static str),
    /// Too weak for a call of this host.
    Question(String),
    /// No call, for this reason.
    Note(String),
    Nothing,
}

impl<'a> Mention<'a> {
    pub(crate) fn new(
        from: &'a str,
        source: Source<'a>,
        key: &'a str,
        value: &'a str,
        place: &'a Node,
    ) -> Self {
        Self {
            from,
            source,
            key,
            value,
            place,
        }
    }

    /// Adds the calls that follow from it, and returns the last of the callees.
    pub(crate) fn report(&self, files: &Files, system: &mut System) -> Option<String> {
        let (from, key, value, place) = (self.from, self.key, self.value, self.place);
        if !self.may_be_call(system) {
            return None;
        }
        if self.source == Source::StartOrder {
            let to = files.called_by(from, value)?;
            return self.apply(self.awaited(to, system), system);
        }
        if value.trim().is_empty() && keys::names_address(key) {
            system.note_at(place, keys::empty_address(key));
        } else if keys::names_queue(key, value) {
            let text =
                "names a queue or a channel: import traces to find its producers and consumers";
            system.note_at(place, text);
        }
        let mut callee = None;
        for line in keys::by_line(key, &keys::with_port(value)) {
            let mut is_clear = !line.iter().any(|one| one.is_marked && !one.is_safe);
            for address in line {
                let verdict = match files.called_by(from, address.text) {
                    Some(to) => self.known(to, system),
                    None if files.is_left_out(address.host()) => Verdict::Nothing,
                    None if address.is_safe => self.unknown(address, files, system),
                    None => continue,
                };
                is_clear = true;
                callee = self.apply(verdict, system).or(callee);
            }
            if !is_clear {
                let text = "the host of this address cannot be told apart from a secret, so the call is left out; \
                        write `@`, `/`, `#` and `?` in passwords as `%40`, `%2F`, `%23` and `%3F`";
                system.note_at(place, text);
            }
        }
        callee
    }

    fn may_be_call(&self, system: &System) -> bool {
        const DATA: Words = Words(".sql .cql .csv .md .txt .html .css .svg .ldif .pem .crt");
        // Stores, brokers and registries know their peers, but do not call them for a request.
        let is_passive = system.find(self.from).is_some_and(Service::is_passive);
        let is_data = matches!(self.source, Source::Mounted(name) if DATA.end(name));
        !(is_passive
            || is_data
            || keys::is_own_address(self.key)
            || keys::is_for_builds(self.key)
            || roles::is_for_monitoring(self.key))
    }

    fn apply(&self, verdict: Verdict, system: &mut System) -> Option<String> {
        let (to, origin) = match verdict {
            Verdict::Assumed(to, why) => (to, self.assumed(why)),
            Verdict::Question(to) => {
                let text = format!(
                    "names `{to}`, which does not show that requests go there: the call is left out"
                );
                system.note_at(self.place, text);
                system.possible_calls.insert((self.from.to_owned(), to));
                return None;
            }
            Verdict::Note(text) => {
                system.note_at(self.place, text);
                return None;
            }
            Verdict::Nothing => return None,
        };
        let is_application = system.find(&to).is_some_and(Service::is_application);
        system.service(self.from).has_addresses |=
            is_application && self.source != Source::StartOrder;
        system.add_call(self.from, &to, origin);
        Some(to)
    }

    fn assumed(&self, why: &str) -> Origin {
        Origin::Assumed(format!("{why} ({})", self.place.location()))
    }

    /// Whether a service behind the front names it, as it does to make links and redirects.
    fn points_outwards(&self, to: &str) -> bool {
        let is_page = |name| roles::is_front(name) && !roles::is_gateway(name);
        is_page(to) && !roles::is_front(self.from) && keys::is_link(self.key)
    }

    fn awaited(&self, to: &str, system: &System) -> Verdict {
        let is_application = |name: &str| system.find(name).is_some_and(Service::is_application);
        // A service that is told some addresses would be told this one, too.
        let has_addresses = (system.find(self.from))
            .is_some_and(|from| from.has_addresses || !from.routes.is_empty());
        let is_backwards = roles::is_gateway(to) && !roles::is_front(self.from);
        if roles::is_called_at_startup(to)
            || system.find(to).is_some_and(Service::is_registry)
            || system.find(self.from).is_some_and(|from| from.names(to))
        {
            Verdict::Nothing
        } else if is_application(to) && (has_addresses || is_backwards) {
            Verdict::Question(to.to_owned())
        } else {
            Verdict::Assumed(to.to_owned(), "it waits for this service to start")
        }
    }

    fn known(&self, to: &str, system: &System) -> Verdict {
        if roles::is_discovery(to, self.key, self.value)
            || system.find(to).is_some_and(Service::is_registry)
        {
            return Verdict::Note(
                "names a registry or a server of settings, which is not asked for each request"
                    .into(),
            );
        }
        match self.source {
            _ if to == self.from || self.points_outwards(to) => Verdict::Nothing,
            Source::SharedVariable => Verdict::Question(to.to_owned()),
            _ => Verdict::Assumed(to.to_owned(), KNOWS_ADDRESS),
        }
    }

    fn label(&self) -> Option<&str> {
        match self.source {
            Source::Settings { label } => label,
            _ => None,
        }
    }

    /// Decides about an address that no file describes.
    fn unknown(&self, address: Address<'_>, files: &Files, system: &mut System) -> Verdict {
        // Those of OTLP, Zipkin, Jaeger and StatsD.
        const TELEMETRY_PORTS: Words = Words("4317 4318 9411 6831 14250 14268 8125");
        // Developers reach their own machine under these.
        const OWN_DOMAINS: Words = Words(".localhost .localtest.me .nip.io .xip.io .sslip.io");
        let host = address.host();
        let is_settings = matches!(self.source, Source::Settings { .. });
        if !Role::of(host, "").is_service()
            || TELEMETRY_PORTS.has(address.port())
            || OWN_DOMAINS.end(host)
            || roles::is_discovery(host, self.key, self.value)
        {
            return Verdict::Nothing;
        }
        let software =
            roles::software_at(self.label().unwrap_or(self.key), self.value, address.port());
        let is_numeric = host.parse::<std::net::Ipv4Addr>().is_ok();
        if is_settings && (is_numeric || keys::is_local(host)) {
            return self.on_developers_machine(address, software, files, system);
        } else if !is_other_machine(host) {
            return Verdict::Nothing;
        }
        // Unlike traces, metrics seldom show a database.
        let is_unseen_database =
            Words("jdbc: r2dbc:").begin(self.value) && system.workloads.is_empty();
        let left_out = |why: String| Verdict::Note(format!("{why}: the call is left out"));
        if software.is_none() && keys::is_link(self.key) || files.public_hosts.contains(host) {
            return left_out(format!(
                "`{host}` looks like a link or the system's own address"
            ));
        } else if system.service(self.from).is_traced() && !is_unseen_database {
            return left_out(format!("names `{host}`, which no trace shows"));
        }
        let inner_name = match *Vec::from_iter(host.split('.')) {
            [name, namespace, "svc", ..] if files.hosts.contains_key(name) => {
                Some(format!("{name}-{namespace}"))
            }
            [name] | [name, _, "svc", ..] => Some(name.to_owned()),
            _ => None,
        };
        // An application's settings may be for another environment, in which its callees have other hosts.
        if is_settings {
            let found = match software {
                Some(software) => self.running(software, files, system),
                None => inner_name
                    .as_ref()
                    .and_then(|name| most_like(name, self.from, files, system)),
            };
            if let Some(to) = found {
                return Verdict::Assumed(to, "no other service fits this address");
            } else if files.described.contains_key(self.from) {
                return Verdict::Question(host.to_owned());
            }
        }
        let is_word = !address.is_marked && !host.contains('.');
        if is_word && (self.label().is_none() || address.port().is_empty()) {
            return left_out(format!("names `{host}`, which no file describes"));
        }
        let is_in_text = matches!(self.source, Source::Mounted(_));
        let is_meant = software.is_some()
            || !is_in_text
                && !is_numeric
                && (inner_name.is_some() || keys::names_address(self.key));
        // Few requests send mail, and a repository often has only a placeholder for its server.
        if !is_meant || Words("smtp mail").begin(host) && inner_name.is_none() {
            return Verdict::Question(host.to_owned());
        }
        let name = names::service(inner_name.as_deref().unwrap_or(host));
        self.add_unknown(&name, software, system);
        if inner_name.is_none() {
            system.set(
                &name,
                "external",
                "true",
                self.assumed("no file describes this host"),
            );
        }
        Verdict::Assumed(name, KNOWS_ADDRESS)
    }

    /// Decides about an address such as `localhost:5432`, which says what is called, but not where it runs.
    fn on_developers_machine(
        &self,
        address: Address<'_>,
        software: Option<&str>,
        files: &Files,
        system: &mut System,
    ) -> Verdict {
        let fits = |to: &&String| {
            system
                .find(to)
                .is_some_and(|to| software.is_none() || !to.is_application())
        };
        let published = files.published.get(address.port()).filter(fits).cloned();
        let found = match software {
            // The container's variables name the real one.
            Some(software)
                if Self::servers(software, files).any(|server| {
                    system
                        .find(self.from)
                        .is_some_and(|from| from.names(server))
                }) =>
            {
                return Verdict::Nothing;
            }
            Some(software) => published.or_else(|| self.running(software, files, system)),
            None if keys::is_link(self.key) => return Verdict::Nothing,
            None => published.or_else(|| most_like(self.label()?, self.from, files, system)),
        };
        if let Some(to) = found {
            return self.known(&to, system);
        }
        let Some(label) = self
            .label()
            .filter(|label| Role::of(label, "").is_service())
        else {
            return software.map_or(Verdict::Nothing, |software| {
                Verdict::Question(software.to_owned())
            });
        };
        if files.described.contains_key(self.from) {
            return Verdict::Note(
                "is an address on a developer's machine: the call is left out".into(),
            );
        }
        let is_described = !files.described.is_empty() || system.service(self.from).is_traced();
        if is_described || software.is_none() && !files.hosts.is_empty() {
            return Verdict::Question(label.to_owned());
        }
        let same = system
            .services
            .iter()
            .find(|known| known.name.eq_ignore_ascii_case(label));
        let name = match same {
            Some(known) if software.is_some() && known.is_application() => format!("{label}-store"),
            Some(known) => known.name.clone(),
            None => label.to_owned(),
        };
        self.add_unknown(&name, software, system);
        Verdict::Assumed(name, "the service is named after its setting")
    }

    /// The services that run a store or a broker.
    fn servers<'s>(software: &'s str, files: &'s Files) -> impl Iterator<Item = &'s str> {
        let programs = files.programs.iter();
        let running =
            programs.filter(move |program| roles::runs(&program.service, &program.image, software));
        running.map(|program| &*program.service)
    }

    /// The one of them that the caller is likely to use.
    fn running(&self, software: &str, files: &Files, system: &System) -> Option<String> {
        let all = || Self::servers(software, files);
        only(all())
            .or_else(|| {
                only(all().filter(|server| {
                    system
                        .find(self.from)
                        .is_some_and(|from| from.names(server))
                }))
            })
            .or_else(|| only(all().filter(|server| likeness(server, self.from).is_some())))
    }

    /// Adds a service that is known only by its address, which may show that it is a store or a broker.
    fn add_unknown(&self, name: &str, software: Option<&str>, system: &mut System) {
        if system.find(name).is_none() {
            system.service(name).guess = Some(self.assumed("only an address names it"));
        }
        let Some(software) = software else { return };
        let service = system.service(name);
        service.is_broker |= Role::of("", software) == Role::Broker;
        service.is_kafka |= software == "kafka";
        service.is_store |= !service.is_broker;
        service.set_stateful(self.place.origin());
    }
}
