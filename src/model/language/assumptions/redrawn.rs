//! The assumption behind a hedge or a retry: that another attempt draws its work anew.
//!
//! It holds for a slow disk, but not for a large query. A model that does not state `per_request` leaves that open.

use crate::syntax::assumption::{Alternatives, Assumption};
use crate::types::calls::{CallSite, Caller, call_sites, calls_behind};
use crate::types::{Loaded, Model, Target};
use policy::config::LayerConfig;
use serde_json::Value as Json;
use sorted::Order;
use std::collections::{BTreeMap, BTreeSet};

impl Loaded {
    /// The assumption on which the hedges of some `settings` of this model rest, and the retries that they add to a `baseline`.
    /// `None` if they have neither, or if the model states `per_request` for all random steps behind them.
    pub fn redrawn_work<'m>(
        &self,
        baseline: &Model,
        settings: impl IntoIterator<Item = &'m Model>,
    ) -> Option<Assumption> {
        let mut endpoints = BTreeSet::new();
        for model in settings {
            let targets = Vec::from_iter(repeated(baseline, model));
            let behind = calls_behind(model, targets.iter().copied().map(Caller::Endpoint));
            let all = targets
                .into_iter()
                .chain(behind.iter().map(|site| site.target));
            endpoints.extend(all.map(|target| Caller::Endpoint(target).path(model)));
        }
        let mut found = Vec::new();
        for path in endpoints {
            add_open_steps(
                &self.sources.json(&path).unwrap_or_default(),
                &path,
                &mut found,
            );
        }
        // The first path names it, and a choice is the likeliest to be a kind of request.
        found.order_by_key(|(is_choice, _)| !is_choice);
        (!found.is_empty()).then(|| Assumption {
            paths: found.into_iter().map(|(_, path)| path).collect(),
            assumed: "false".to_owned(),
            range: Alternatives::Or(vec!["true".to_owned()]),
            see: Some("whether a slow request is slow again when it is repeated".to_owned()),
        })
    }
}

/// The endpoints whose calls are hedged, or have more attempts than in the baseline.
fn repeated(baseline: &Model, model: &Model) -> BTreeSet<Target> {
    let is_hedge = |layer: &LayerConfig| matches!(layer, LayerConfig::Hedge(_));
    let before = BTreeMap::from_iter(
        call_sites(baseline)
            .into_iter()
            .map(|site| (site.path.clone(), attempts(baseline, &site))),
    );
    let sites = call_sites(model).into_iter().filter(|site| {
        layers(model, site).iter().any(is_hedge)
            || attempts(model, site) > before.get(&site.path).copied().unwrap_or(1)
    });
    sites.map(|site| site.target).collect()
}

fn layers<'m>(model: &'m Model, site: &CallSite) -> &'m [LayerConfig] {
    site.policy_in(model)
        .map_or(&[], |policy| &policy.config.layers)
}

fn attempts(model: &Model, site: &CallSite) -> u32 {
    let each = layers(model, site).iter().map(|layer| match layer {
        LayerConfig::Retry(retry) => retry.attempts,
        _ => 1,
    });
    each.fold(1, u32::saturating_mul)
}

/// Adds the path of `per_request` for each random step that lacks it, with whether that is a `choose`.
fn add_open_steps(value: &Json, path: &str, found: &mut Vec<(bool, String)>) {
    let is_random = |key| value[key].is_object() && value[key].get("constant").is_none();
    let is_choice = value["choose"].is_array();
    if (is_choice || is_random("compute") || is_random("wait"))
        && value.get("per_request").is_none()
    {
        found.push((is_choice, format!("{path}.per_request")));
    }
    for (index, item) in value.as_array().into_iter().flatten().enumerate() {
        add_open_steps(item, &format!("{path}.{index}"), found);
    }
    for (key, item) in value.as_object().into_iter().flatten() {
        add_open_steps(item, &format!("{path}.{key}"), found);
    }
}
