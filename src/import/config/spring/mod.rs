//! The settings of a Spring application: whom it calls, and with which policies.

mod environment;
mod gateway;
mod properties;

pub(crate) use properties::{nested, properties};

use super::document::Node;
use super::files::{Files, application};
use super::resilience4j::{MILLIS, Modules, Outcomes};
use crate::notation::names;
use crate::notation::units::letters;
use crate::system::{CallSettings, Slot, System};

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let Some(from) = application::service(file, document, files, system) else {
        let text = "no file says which service these settings belong to: they are left out";
        system.note_at(document, text);
        return document.dismiss_all();
    };
    // An application without calls still serves requests.
    system.service(&from);
    let modules = Modules(document.get("resilience4j"));
    let application = Application {
        name: &from,
        document,
        modules,
        files,
    };
    let mut used = application.gateway(system);
    used.extend(application.feign(system));
    application.annotations(&used, system);
    let mut times = Vec::new();
    modules.0.bare_times(&mut times);
    document.at("spring.cloud").bare_times(&mut times);
    for time in times {
        system.note_at(time, "has no unit: such times are milliseconds");
    }
}

struct Application<'a> {
    /// Its service.
    name: &'a str,
    document: &'a Node,
    modules: Modules<'a>,
    files: &'a Files,
}

impl Application<'_> {
    /// Adds the instances of Resilience4j that no route or client has `used`: annotations in the code name them.
    fn annotations(&self, used: &[String], system: &mut System) {
        let section = self.modules.0;
        for name in self.modules.names() {
            if used.iter().any(|used| used == name) {
                continue;
            }
            if self.document.at("spring.cloud.gateway").exists() {
                let text = format!("no route uses the settings of `{name}`: they are left out");
                system.note_at(section, text);
                continue;
            }
            let to = self.files.similar(name).unwrap_or_else(|| {
                let text = format!(
                    "the target of `{name}` is unknown: a service of this name is a placeholder"
                );
                system.note_at(section, text);
                names::service(name)
            });
            let mut settings = CallSettings::between(self.name, &to);
            self.modules.annotated(name, &mut settings, system);
            system.add_call(self.name, &to, section.origin());
            system.settings.push(settings);
        }
    }

    /// Adds the calls of OpenFeign's clients; returns the names of their breakers.
    fn feign(&self, system: &mut System) -> Vec<String> {
        let feign = self
            .document
            .at("spring.cloud.openfeign")
            .or(self.document.get("feign"));
        let clients = feign.at("client.config");
        let mut used = Vec::new();
        for (name, client) in clients
            .entries()
            .iter()
            .filter(|(name, _)| name != "default")
        {
            client.mark_read();
            let url = client.get("url").text().map(super::files::authority);
            let known = url
                .and_then(|url| self.files.service(url))
                .map(str::to_owned);
            let to = known.or_else(|| self.files.similar(name));
            let to = to.unwrap_or_else(|| names::service(name));
            system.add_call(self.name, &to, client.origin());
            let mut settings = CallSettings::between(self.name, &to);
            let time = client
                .named("readTimeout")
                .or(clients.get("default").named("readTimeout"));
            if time.exists() {
                settings.timeout(Slot::AttemptTimeout, time.positive(MILLIS), time.origin());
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
            system.settings.push(settings);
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
        if let Some(text) = breaker.breaker(sees, true, system) {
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
