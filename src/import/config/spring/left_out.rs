//! What Spring's settings may have, and a model lacks. The application's own keys are judged by their names.

use super::Application;
use crate::document::Node;
use crate::document::Notes;
use crate::document::unread::is_failure_handling;
use crate::files::file_name;
use crate::resilience4j::MILLIS;
use crate::servers::is_about_load;
use system::System;
use system::notation::Words;
use system::notation::units::{is_same_name, nanos};
use system::roles::{NACOS_DISCOVERY, ROCKETMQ};

/// Libraries that decide where a call goes and when it fails, and that have no reader.
const UNKNOWN: Words = Words("zuul ribbon hystrix druid dubbo sentinel seata");
const FRAMEWORK: Words = Words("spring server resilience4j feign eureka");

impl Application<'_> {
    pub(super) fn note_left_out(&self, system: &mut System) {
        let harmless = |key: &str| Words("management logging").has(key);
        for (key, section) in self
            .document
            .entries()
            .iter()
            .filter(|(key, _)| !harmless(key))
        {
            note_libraries(key, section, system);
            if !FRAMEWORK.has(key) {
                dismiss_unrelated(key, section);
            }
        }
        self.note_imports(system);
        self.note_connect_timeouts(system);
        self.note_alibaba(system);
    }

    /// Nacos' `server-addr` counts for its registry and for its settings.
    fn note_alibaba(&self, system: &mut System) {
        let nacos = self.document.at("spring.cloud.nacos");
        let settings = "the settings in Nacos were not read, and may override any timeout or pool. Import those settings, too";
        for (part, text) in [("discovery", NACOS_DISCOVERY), ("config", settings)] {
            let section = nacos.get(part).or(nacos.named("serverAddr"));
            if section.get("enabled").peek() == "false" {
                section.dismiss_all();
            } else {
                system.doubt_if_set(section, text);
            }
        }
        let stream = self.document.at("spring.cloud.stream.rocketmq");
        system.doubt_if_set(self.document.get("rocketmq").or(stream), ROCKETMQ);
    }

    fn note_imports(&self, system: &mut System) {
        let imports = self.document.at("spring.config.import");
        for source in imports.texts().flat_map(|list| list.split(',')) {
            let name = file_name(source.rsplit(':').next().unwrap_or_default().trim());
            let is_read = self.files.names.iter().any(|file| file_name(file) == name);
            if source.contains("configserver:") && self.files.has_shared_settings() || is_read {
                continue;
            }
            // An address may have a password in it.
            let is_file = Words(".yml .yaml .properties").end(name) && !source.contains("//");
            let what = if is_file {
                format!("`{name}`")
            } else {
                "what it names".into()
            };
            system.doubt_at(imports, format!("`spring.config.import`: {what} was not read, and may override any setting. Import those settings, too"));
        }
    }

    /// A model has one timeout for an attempt, so only a shorter one for connecting is missed.
    fn note_connect_timeouts(&self, system: &mut System) {
        let clients = self.feign_settings().at("client.config");
        let time = |client: &Node, key| {
            nanos(
                client
                    .named(key)
                    .or(clients.get("default").named(key))
                    .peek(),
                MILLIS,
            )
        };
        for client in clients.children() {
            let connect = client
                .named("connectTimeout")
                .or(clients.get("default").named("connectTimeout"));
            if connect.exists()
                && time(client, "connectTimeout") < time(client, "readTimeout").or(Some(60e9))
            {
                let text = "`connectTimeout` is left out: in the model, a call to an unreachable instance waits for `readTimeout`";
                system.doubt_at(connect, text);
            }
        }
    }
}

fn note_libraries(key: &str, node: &Node, system: &mut System) {
    let library = UNKNOWN.iter().find(|library| is_same_name(library, key));
    match library {
        _ if node.is_dismissed() => {}
        Some(_) if node.get("enabled").peek() == "false" => node.dismiss_all(),
        Some(library) => {
            let text = format!(
                "the settings of `{library}` are not read: the model lacks its routes, timeouts, retries and limits"
            );
            system.doubt_if_set(node, text);
        }
        None => node
            .entries()
            .iter()
            .for_each(|(key, value)| note_libraries(key, value, system)),
    }
}

/// Dismisses the keys of an application's own section whose paths have no word such as `timeout` or `pool`.
fn dismiss_unrelated(key: &str, node: &Node) {
    if is_about_load(key) || is_failure_handling(key) {
        return;
    }
    for (key, value) in node.entries() {
        dismiss_unrelated(key, value);
    }
    if node.entries().is_empty() {
        node.items()
            .iter()
            .flat_map(Node::entries)
            .for_each(|(key, value)| dismiss_unrelated(key, value));
        if node.items().iter().all(|item| item.entries().is_empty()) {
            node.dismiss_all();
        }
    }
}
