//! The settings of a Spring application: whom it calls, and with which policies.

mod clients;
mod environment;
mod eureka;
mod gateway;
mod left_out;
mod properties;

pub(crate) use properties::{nested, properties};

use super::document::Node;
use super::files::{Files, application};
use super::parts::{by_name, named_in_code};
use super::resilience4j::{MILLIS, Modules, Outcomes, Thrown};
use crate::document::Notes;
use system::notation::names;
use system::notation::units::letters;
use system::{CallSettings, Calls, Slot, Sourced, System, Unmatched};

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let Some(from) = application::service(file, document, files, system) else {
        let text = "no file says which service these settings belong to: they are left out";
        system.doubt_at(document, text);
        return document.dismiss_all();
    };
    // An application without calls still serves requests.
    system.service(&from);
    let modules = Modules(document.get("resilience4j"));
    let is_recorded = system.service(&from).is_traced();
    let mut others = system.services.iter().filter(|other| other.name != from);
    let application = Application {
        is_alone: !others.any(|other| other.takes_requests()) && !is_recorded,
        name: &from,
        document,
        modules,
        files,
    };
    application.clients(system);
    application.eureka(system);
    let mut used = application.gateway(system);
    used.extend(application.feign(system));
    application.annotations(&used, system);
    application.note_left_out(system);
    let mut times = Vec::new();
    modules.0.bare_times(&mut times);
    document.at("spring.cloud").bare_times(&mut times);
    for time in times {
        system.note_at(time, "has no unit: such times are milliseconds");
    }
}

/// What an alias says in place of a service.
const ALL_CALLS: &str = "all";

struct Application<'a> {
    /// Its service.
    name: &'a str,
    document: &'a Node,
    modules: Modules<'a>,
    files: &'a Files,
    /// Whether nothing shows its calls, and no file describes another service.
    is_alone: bool,
}

impl Application<'_> {
    /// Adds its call of a service, if that is known, and returns empty settings for the call.
    fn call(&self, to: Option<Sourced<String>>, system: &mut System) -> CallSettings {
        let settings = CallSettings::between(self.name, to.as_ref().map_or("", |to| &to.value));
        if let Some(to) = to.filter(|to| to.value != ALL_CALLS) {
            system.add_call(self.name, &to.value, to.origin);
        }
        settings
    }

    /// Adds settings under a name in its code. Without a callee, they wait for the calls that traces or metrics show.
    fn add_settings(&self, name: &str, node: &Node, settings: CallSettings, system: &mut System) {
        if settings.to.is_empty() {
            let (name, location) = (name.to_owned(), node.location());
            system.code_names.unmatched.push(Unmatched {
                name,
                location,
                settings,
            });
        } else if settings.to == ALL_CALLS {
            self.add_for_all_calls(settings, system);
        } else {
            system.add_settings(settings);
        }
    }

    fn add_for_all_calls(&self, settings: CallSettings, system: &mut System) {
        let layers = settings
            .layers
            .into_iter()
            .map(|(slot, layer)| (Calls::Requests, slot, layer));
        system.service(self.name).client.layers.extend(layers);
    }

    /// Adds the instances of Resilience4j that no route or client has `used`: annotations in the code name them.
    fn annotations(&self, used: &[String], system: &mut System) {
        let (section, names) = (self.modules.0, self.modules.names());
        let is_gateway = self.document.at("spring.cloud.gateway").exists();
        for name in names
            .iter()
            .filter(|name| !used.iter().any(|used| used == *name))
        {
            if is_gateway {
                let text = format!("no route uses the settings of `{name}`: they are left out");
                system.doubt_at(section, text);
                continue;
            }
            let to = named_in_code(self.name, name, section, self.files, system).or_else(|| {
                // With one application and nothing else, its policies are all that there is to simulate.
                let text = format!("no file describes what `{name}` guards: a service of this name is a placeholder");
                self.is_alone.then(|| system.note_at(section, text))?;
                Some(Sourced::new(names::service(name), by_name(section)))
            });
            let mut settings = self.call(to, system);
            let by_feign = system.service(self.name).client.is_feign(&settings.to) == Some(true);
            self.modules
                .annotated(name, by_feign, &mut settings, system);
            self.add_settings(name, section, settings, system);
        }
        if names.is_empty() && used.is_empty() && !is_gateway {
            // Every annotation takes the default configuration, whatever its name.
            let mut settings = CallSettings::between(self.name, ALL_CALLS);
            let by_feign = system.service(self.name).client.has_feign == Some(true);
            self.modules
                .annotated("default", by_feign, &mut settings, system);
            if !settings.layers.is_empty() {
                system.note_at(section, "the default configurations are assumed to apply to all its calls, as they do with an annotation");
            }
            self.add_for_all_calls(settings, system);
        }
    }

    /// Adds the calls of OpenFeign's clients; returns the names of their breakers.
    fn feign(&self, system: &mut System) -> Vec<String> {
        let feign = self.feign_settings();
        let clients = feign.at("client.config");
        let mut used = Vec::new();
        for (name, client) in clients
            .entries()
            .iter()
            .filter(|(name, _)| name != "default")
        {
            client.mark_read();
            let url = client.get("url").text().map(super::files::authority);
            // Without a URL, the name of a client is the host that it calls.
            let known = self
                .files
                .service(url.unwrap_or(name))
                .filter(|to| url.is_some() || *to != self.name);
            let stated = system.alias(self.name, name).or(known.map(str::to_owned));
            let is_new = self.is_alone || url.is_some();
            let to = stated
                .map(|to| client.declares(to))
                .or_else(|| named_in_code(self.name, name, client, self.files, system))
                .or_else(|| is_new.then(|| client.declares(names::service(name))));
            let mut settings = self.call(to, system);
            system
                .service(self.name)
                .client
                .feign_clients
                .insert(settings.to.clone());
            let time = client
                .named("readTimeout")
                .or(clients.get("default").named("readTimeout"));
            if time.exists() {
                // A time of 0 is no limit, and keeps that of all clients away.
                settings.timeout(Slot::AttemptTimeout, time.duration(MILLIS), time.origin());
            } else {
                settings.or_default(Slot::AttemptTimeout, "timeout: 60s", "Feign 13");
            }
            if feign.named("circuitbreaker").get("enabled").is_true() {
                let breaker = self.feign_breaker(name, system);
                self.cloud_breaker(breaker, Outcomes::ALL, false, &mut settings, system);
                if !self.modules.has_instance("retry", breaker) {
                    used.push(breaker.to_owned());
                }
            }
            self.add_settings(name, client, settings, system);
        }
        used
    }

    /// The instance of Resilience4j for a client. OpenFeign names a breaker after the interface and the method:
    /// `StockClientgetItemLong`.
    fn feign_breaker<'n>(&'n self, client: &'n str, system: &mut System) -> &'n str {
        let (names, start) = (self.modules.names(), letters(client));
        if names.iter().any(|name| letters(name) == start) {
            let text = format!(
                "OpenFeign names its breakers after interface and method: `{client}` is assumed to apply, as it does with \
                 a `CircuitBreakerNameResolver` or an annotation"
            );
            system.note_at(self.modules.0, text);
            return client;
        }
        let interface = format!(
            "{}client",
            start.trim_end_matches("client").trim_end_matches("service")
        );
        let mut names = names.into_iter();
        names
            .find(|name| letters(name).replace("service", "").starts_with(&interface))
            .unwrap_or(client)
    }

    /// Adds a breaker of Spring Cloud CircuitBreaker (5.0), which comes with a time limit. It can only count the
    /// failures that it `sees`.
    fn cloud_breaker(
        &self,
        name: &str,
        sees: Outcomes,
        is_reactive: bool,
        settings: &mut CallSettings,
        system: &mut System,
    ) {
        const SOFTWARE: &str = "Spring Cloud CircuitBreaker 5.0";
        settings
            .layers
            .retain(|(slot, _)| !matches!(slot, Slot::Breaker | Slot::TimeLimit));
        for module in ["circuitbreaker", "timelimiter"] {
            self.modules.add_sites(module, name, &settings.to, system);
        }
        let breaker = self.modules.instance("circuitbreaker", name);
        let thrown = Thrown {
            has_time_limiter: true,
            by_feign: !is_reactive,
        };
        if let Some(text) = breaker.breaker(sees, thrown, system) {
            settings.add(Slot::Breaker, text, breaker.origin(SOFTWARE));
        }
        let options = self
            .document
            .at("spring.cloud")
            .named("circuitbreaker")
            .get("resilience4j");
        let off = options.named("disableTimeLimiterMap").named(name);
        if !off.or(options.named("disableTimeLimiter")).is_true() {
            let limiter = self.modules.instance("timelimiter", name);
            settings.add(
                Slot::TimeLimit,
                limiter.time_limiter(is_reactive),
                limiter.origin(SOFTWARE),
            );
        }
    }
}
