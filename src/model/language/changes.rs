//! Changes of a running model: new values at paths, as pushes of configuration and deployments make
//! them.
//!
//! A change is put into a copy of the model's tree, which is read again. So it is checked like the
//! model, and a mistake in it is reported where it stands.

use crate::language::defs::{Defs, parsed};
use crate::language::reader::{Reader, Value};
use crate::syntax::set::{assign, holds_names, put};
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};
use crate::types::calls::call_sites;
use crate::types::{Model, Service, ServiceId};
use serde_json::Value as Json;
use std::collections::BTreeSet;

/// New values by path, in the order of the file.
#[derive(Clone)]
pub(crate) struct Changes(Vec<(Key, Node)>);

/// The keys of a service that can change while it runs.
const CHANGEABLE_KEYS: [&str; 8] = [
    "workers",
    "queue",
    "abandoned",
    "admission",
    "refuse",
    "degrade",
    "drained",
    "endpoints",
];

const EXAMPLE: &str = "such as `{services.payment.workers: 2}`";

impl Value for Changes {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let entries = values_by_path(node, cx)?;
        if entries.is_empty() {
            cx.problem(node.span, "this changes nothing")
                .help(format!("add a path and its value, {EXAMPLE}"));
        }
        let before = cx.problems.len();
        for (key, _) in entries {
            check_path(key, cx);
        }
        cx.clean_since(before).then(|| Self(entries.to_vec()))
    }

    fn schema(_: &mut Defs) -> Json {
        parsed(
            r#"{
                "type": "object",
                "minProperties": 1,
                "propertyNames": {"pattern": "^(policies|services)\\..+"},
                "description": "Paths of the model, and their new values."
            }"#,
        )
    }
}

/// The entries of a map of new values, written as PATH: VALUE; at least one.
pub(crate) fn values_by_path<'n>(node: &'n Node, cx: &mut Reader<'_>) -> Option<&'n [(Key, Node)]> {
    let NodeKind::Map(entries) = &node.kind else {
        cx.expected("a map of paths and values", node).help(EXAMPLE);
        return None;
    };
    Some(entries)
}

/// The service whose number of instances a path changes.
fn scaled_service(key: &Key) -> Option<&str> {
    let (service, rest) = key.text.strip_prefix("services.")?.split_once('.')?;
    matches!(rest, "instances" | "autoscale.min").then_some(service)
}

/// Reports a path that cannot change while the model runs.
fn check_path(key: &Key, cx: &mut Reader<'_>) {
    let segments: Vec<&str> = key.text.split('.').collect();
    let (message, help) = match segments[..] {
        ["policies", _, ..] => return,
        _ if scaled_service(key).is_some() => return,
        ["services", _, "queue"] | ["services", _, "queue", "discipline", ..] => (
            "only the `capacity` of a queue can change during the run".to_owned(),
            "write the path up to `.queue.capacity`".to_owned(),
        ),
        ["services", _, "autoscale", ..] => (
            "only the `min` of an autoscaler can change during the run".to_owned(),
            "change `.autoscale.min` or `.instances` instead, or compare autoscalers in `scenarios`".to_owned(),
        ),
        ["services", _, "endpoints"] => (
            "only the steps of an endpoint can change during the run".to_owned(),
            "write the path up to the endpoint, such as `.endpoints.NAME`".to_owned(),
        ),
        ["services", _, known, ..] if CHANGEABLE_KEYS.contains(&known) => return,
        ["services", _, other, ..] => (
            format!("`{}` of a service cannot change during the run", truncated(other)),
            did_you_mean(other, &CHANGEABLE_KEYS, "you can change", ""),
        ),
        _ => (
            format!("`{}` cannot change during the run", truncated(&key.text)),
            "you can change `policies.NAME…`, and these keys of `services.NAME`: workers, queue.capacity, abandoned, \
             admission, refuse, degrade, drained, endpoints, instances, autoscale.min"
                .to_owned(),
        ),
    };
    cx.problem(key.span, message).help(help);
}

impl Changes {
    /// A label for results: `services.payment.workers = 2`, and how many more.
    pub(crate) fn label(&self) -> String {
        let Some((key, value)) = self.0.first() else {
            return String::new();
        };
        let value = match &value.kind {
            NodeKind::Scalar(scalar) => truncated(&scalar.text).into_owned(),
            _ => "…".to_owned(),
        };
        let more = match self.0.len() {
            1 => String::new(),
            n => format!(" and {} more", n - 1),
        };
        format!("{} = {value}{more}", truncated(&key.text))
    }

    /// Applies the changes to a tree.
    pub(super) fn apply(&self, tree: &mut Node, cx: &mut Reader<'_>) {
        for (key, value) in &self.0 {
            // No endpoint or policy can come or go during a run.
            let above = Vec::from_iter(key.text.split('.'));
            let change = if holds_names(&above[..above.len() - 1]) {
                put
            } else {
                assign
            };
            if let Err(problem) = change(tree, &key.text, value.clone(), key.span) {
                cx.problems.push(problem);
            }
        }
    }

    /// Those of the changes that set something at or below one of these paths, if there are any.
    pub(super) fn within(&self, paths: &[String]) -> Option<Self> {
        let is_within = |key: &Key| {
            let mut rests = paths.iter().filter_map(|path| key.text.strip_prefix(path));
            rests.any(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let own = Vec::from_iter(self.0.iter().filter(|(key, _)| is_within(key)).cloned());
        (!own.is_empty()).then_some(Self(own))
    }

    /// Reports changes to the number of instances of a service that has no autoscaler.
    pub(super) fn check_can_scale(&self, services: &[Service], cx: &mut Reader<'_>) {
        for (key, _) in &self.0 {
            let is_fixed =
                |it: &Service| scaled_service(key) == Some(&it.name) && it.autoscale.is_none();
            if services.iter().any(is_fixed) {
                cx.problem(
                    key.span,
                    "the number of instances cannot change during the run without `autoscale`",
                )
                .help("to scale the service by hand, give it `autoscale: {max: 10, metrics: []}`");
            }
        }
    }

    /// The service to which all keys belong.
    pub(crate) fn only_service(&self) -> Option<&str> {
        let mut services =
            (self.0.iter()).map(|(key, _)| key.text.strip_prefix("services.")?.split('.').next());
        let first = services.next()?;
        first.filter(|_| services.all(|service| service == first))
    }

    /// Whether a key of this service changes.
    pub(super) fn concerns(&self, service: &str) -> bool {
        self.0.iter().any(|(key, _)| {
            let mut segments = key.text.split('.');
            segments.next() == Some("services") && segments.next() == Some(service)
        })
    }

    /// Reports changes of another service than the one that is deployed.
    pub(crate) fn check_only_changes(&self, service: &str, cx: &mut Reader<'_>) {
        for (key, _) in self
            .0
            .iter()
            .filter(|(key, _)| key.text.split('.').nth(2) == Some("drained"))
        {
            cx.problem(key.span, "a version cannot change `drained`")
                .help("set it in one of `config.pushes`");
        }
        for (key, _) in &self.0 {
            if scaled_service(key).is_some() {
                cx.problem(key.span, "a version cannot change the number of instances")
                    .help("set it in one of `config.pushes`");
            }
            let mut segments = key.text.split('.');
            if segments.next() == Some("services")
                && let Some(other) = segments.next()
                && other != service
            {
                let other = truncated(other);
                let message = format!("a version of `{service}` cannot change `{other}`");
                cx.problem(key.span, message).help(format!(
                    "change `services.{service}.…`, or deploy `{other}` too"
                ));
            }
        }
    }

    /// The services whose keys change, or that call with a policy which does.
    pub(super) fn services(&self, model: &Model) -> BTreeSet<ServiceId> {
        let policies = self.0.iter();
        let policies =
            policies.filter_map(|(key, _)| key.text.strip_prefix("policies.")?.split('.').next());
        let policies = Vec::from_iter(policies);
        let sites = if policies.is_empty() {
            Vec::new()
        } else {
            call_sites(model)
        };
        let users = sites.iter().filter(|site| {
            (site.policy_in(model)).is_some_and(|policy| policies.contains(&policy.name.as_str()))
        });
        let named = (0..model.services.len()).filter(|it| self.concerns(&model.services[*it].name));
        named
            .chain(users.filter_map(|site| site.caller.service()))
            .collect()
    }

    pub(super) fn concerns_policies(&self) -> bool {
        self.0
            .iter()
            .any(|(key, _)| key.text.starts_with("policies."))
    }
}
