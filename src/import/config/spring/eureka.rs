//! `eureka.*` and the cache of `spring.cloud.loadbalancer`. `complete/eureka.rs` joins those of servers, instances and callers.

use super::Application;
use crate::document::Node;
use crate::document::Sites;
use crate::files::authority;
use crate::resilience4j::MILLIS;
use crate::servers::Overrides;
use system::eureka::{Eureka, SETTINGS, Setting, Unit};
use system::roles::is_called_at_startup;
use system::{Sourced, System};

impl Application<'_> {
    pub(super) fn eureka(&self, system: &mut System) {
        let section = self.document.get("eureka");
        let properties = Properties {
            document: self.document,
            overrides: Overrides::of(self.name, self.files),
        };
        let default_zone = properties.get("eureka.client.service-url.defaultZone");
        if section.entries().is_empty() && !default_zone.exists() {
            return;
        }
        let is_on = |path| !properties.get(path).str().eq_ignore_ascii_case("false");
        if !is_on("eureka.client.enabled") || !is_on("spring.cloud.discovery.enabled") {
            return section.dismiss_all();
        }
        let (registers, fetches) = (
            is_on("eureka.client.register-with-eureka"),
            is_on("eureka.client.fetch-registry"),
        );
        let urls = default_zone.peek().split(',');
        let servers = urls.filter_map(|url| self.files.service(authority(url.trim())));
        let values = SETTINGS
            .iter()
            .filter_map(|setting| Some((setting.key, properties.value(setting)?)));
        system.service(self.name).eureka = Some(Eureka {
            origin: section.or(default_zone).origin(),
            registers,
            fetches,
            seems_server: section.get("server").exists()
                || !registers && !fetches
                || is_called_at_startup(self.name) && !self.name.contains("config"),
            servers: servers.map(str::to_owned).collect(),
            values: values.collect(),
        });
        for setting in &SETTINGS {
            let path = setting.path();
            match setting.template() {
                Some(text) => system.allow_keys(self.name, self.document, &[(&path, &text)]),
                None => system.allow_switch(
                    self.name,
                    self.document,
                    &path,
                    setting.property,
                    &["false", "true"],
                ),
            }
        }
    }
}

/// An application's file, and the variables and options of its container, which may also add to it.
struct Properties<'a> {
    document: &'a Node,
    overrides: Overrides<'a>,
}

impl Properties<'_> {
    fn value(&self, setting: &Setting) -> Option<Sourced<String>> {
        let node = self.get(setting.property);
        let value = match setting.unit {
            Unit::Seconds => node.positive(1e3 * MILLIS),
            Unit::Millis => node.positive(MILLIS),
            Unit::Time => node.duration(MILLIS),
            Unit::Fraction => node.parsed(|text| {
                let share: f64 = text.parse().ok()?;
                (share > 0.0 && share <= 1.0).then(|| share.to_string())
            }),
            Unit::Flag => node
                .parsed(|text| Some(text.to_ascii_lowercase().parse::<bool>().ok()?.to_string())),
        };
        match setting.switch().map(|path| self.get(path)) {
            Some(switch) if switch.str().eq_ignore_ascii_case("false") => {
                Some(switch.declares("0s".into()))
            }
            _ => Some(node.declares(value?)),
        }
    }

    /// A setting in any of its spellings.
    fn get(&self, path: &str) -> &Node {
        let written = path.split('.').fold(self.document, Node::named);
        written.or(self.overrides.get(path).unwrap_or(written))
    }
}
