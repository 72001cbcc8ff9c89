//! The settings that an application has for all its calls: those of Feign, of its HTTP client, of its load balancer and of
//! JDBC. The versions are Spring Boot 3.5 and Spring Cloud 2025.0.

use super::Application;
use crate::document::Node;
use crate::document::Notes;
use crate::resilience4j::{MILLIS, Outcomes};
use system::notation::{FlowMap, attempts, units};
use system::{Calls, Origin, Slot, Sourced, System};

const SECONDS: f64 = 1e9;

impl Application<'_> {
    /// The section of OpenFeign, under its new name or its old one.
    pub(super) fn feign_settings(&self) -> &Node {
        (self.document.at("spring.cloud.openfeign")).or(self.document.get("feign"))
    }

    pub(super) fn clients(&self, system: &mut System) {
        let (feign, plain) = (
            self.feign_settings(),
            self.document.at("spring.http.client"),
        );
        let is_set = |section: &Node| !section.entries().is_empty();
        let client = &mut system.service(self.name).client;
        client.has_feign = (is_set(plain).then_some(false)).or(is_set(feign).then_some(true));
        let default = feign.at("client.config.default").named("readTimeout");
        if let Some(time) = default.positive(MILLIS).filter(|_| !is_set(plain)) {
            let layer = default.declares(format!("timeout: {time}"));
            client
                .layers
                .push((Calls::Requests, Slot::AttemptTimeout, layer));
        }
        let pool = feign.get("httpclient");
        let (size, hc5) = (pool.named("maxConnectionsPerRoute"), pool.get("hc5"));
        let unit = hc5.named("connectionRequestTimeoutUnit").str();
        let units = [("MILLISECONDS", MILLIS), ("SECONDS", SECONDS)];
        let unit = units
            .iter()
            .find(|(name, _)| name.eq_ignore_ascii_case(unit));
        let wait = hc5
            .named("connectionRequestTimeout")
            .duration(unit.map_or(60.0 * SECONDS, |(_, unit)| *unit));
        client.feign_pool = (
            size.count_from_zero().map(|count| size.declares(count)),
            wait,
        );
        let is_chosen = hc5.get("enabled").is_true()
            || units::is_same_name(plain.get("factory").str(), "http-components");
        let is_off =
            hc5.get("enabled").str() == "false" || feign.at("okhttp.enabled").peek() == "true";
        if is_chosen || !is_off && client.feign_pool != (None, None) {
            client.apache.get_or_insert(Origin::Default(
                "Apache HttpClient 5, which the settings name".into(),
            ));
        }
        self.balancer_retry(system);
        self.statement_timeout(system);
    }

    /// Spring Cloud LoadBalancer retries only with Spring Retry on the class path, which no setting shows.
    fn balancer_retry(&self, system: &mut System) {
        let retry = self
            .document
            .at("spring.cloud")
            .named("loadbalancer")
            .get("retry");
        if retry.entries().is_empty() {
            return;
        } else if retry.get("enabled").str() == "false" {
            return retry.dismiss_all();
        }
        let tries = |key, default| retry.named(key).integer().unwrap_or(default).min(100) + 1;
        let all = tries("maxRetriesOnSameServiceInstance", 0)
            * tries("maxRetriesOnNextServiceInstance", 1);
        let on =
            Outcomes::NO_ANSWER.with(Outcomes::of_statuses(retry.named("retryableStatusCodes")));
        let keys = FlowMap::new("attempts", attempts(all - 1))
            .with("backoff", "0s")
            .with("retry_on", on);
        let calls = if retry.named("retryOnAllOperations").is_true() {
            Calls::Requests
        } else {
            Calls::Reads
        };
        let why = format!(
            "the load balancer's retry ({}) applies if Spring Retry is on the class path",
            retry.location()
        );
        let layer = Sourced::assumed(format!("retry: {keys}"), &why);
        system.note_at(
            retry,
            "is assumed to apply, as it does with Spring Retry on the class path",
        );
        system
            .service(self.name)
            .client
            .layers
            .push((calls, Slot::BalancerRetry, layer));
    }

    /// The first timeout that applies to each statement. Spring gives a statement what is left of its transaction's time.
    fn statement_timeout(&self, system: &mut System) {
        let spring = self.document.get("spring");
        let jpa = spring.at("jpa.properties");
        let of_transaction = spring.get("transaction").named("defaultTimeout");
        let all = [
            (spring.at("jdbc.template").named("queryTimeout"), SECONDS),
            (jpa.at("jakarta.persistence.query.timeout"), MILLIS),
            (jpa.at("javax.persistence.query.timeout"), MILLIS),
        ];
        let mut times = all
            .iter()
            .filter_map(|(node, unit)| Some((*node, node.positive(*unit)?)));
        // For a statement, 0 is no limit. A transaction then has no time left.
        let time = times
            .next()
            .or_else(|| Some((of_transaction, of_transaction.strict_timeout(SECONDS)?)));
        if let Some((node, time)) = time {
            let layer = node.declares(format!("timeout: {time}"));
            system.service(self.name).client.layers.push((
                Calls::Statements,
                Slot::AttemptTimeout,
                layer,
            ));
        }
        let text = "limits a whole transaction with its remote calls, but the model limits only each statement";
        system.doubt_if_set(of_transaction, text);
    }
}
