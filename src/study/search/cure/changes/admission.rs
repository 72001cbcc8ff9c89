//! Recipes for what an overloaded service lets in, and for the connections that it opens.

use super::site::{Site, edit, is_minor};
use super::usual_ms;
use crate::catalogue::yaml;
use crate::cure::amount::Amount;
use crate::cure::change::{Caveat, Edit, Lever};
use itertools::Itertools;
use measure::reach::Reach;
use model::{Dimension, ServiceId, Set, Step, Target};
use serde_json::Value;

/// Adds a layer to the admission of a service. `None` if it has one of that kind, unless that `may_repeat`.
fn admit(site: &Site<'_>, layer: &str, value: &str, may_repeat: bool) -> Option<Set> {
    let own = match &site.value["admission"] {
        Value::Array(layers) => {
            Vec::from_iter(layers.iter().filter_map(Value::as_object).flatten())
        }
        Value::Object(layers) if layers.contains_key(layer) => layers.iter().collect(),
        _ => return Some(site.set(&format!("admission.{layer}"), value)),
    };
    let others = own
        .iter()
        .map(|(key, value)| format!("{{{key}: {}}}", yaml(value)))
        .join(", ");
    (may_repeat || own.iter().all(|(key, _)| *key != layer))
        .then(|| site.set("admission", format!("[{{{layer}: {value}}}, {others}]")))
}

/// A share of the rate that one instance can serve, roughly.
fn share_of_capacity(site: &Site<'_>, service: ServiceId, share: f64) -> Amount {
    let own = &site.model.services[service];
    let targets = (0..own.endpoints.len()).map(|endpoint| Target { service, endpoint });
    Amount::Of(
        Dimension::Rate,
        1e3 * own.cores() / usual_ms(site.model, targets),
    )
    .times(share)
}

pub(super) fn concurrency_limit(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let busy = Amount::Count(
        f64::from(service.max_computing())
            .min(8.0 * service.cores())
            .max(4.0),
    );
    let rungs = [8.0, 4.0, 2.0, 1.0, 0.5, 0.25]
        .into_iter()
        .filter_map(|factor| {
            let limit = busy.times(factor);
            let set = admit(
                site,
                "concurrency_limit",
                &format!("{{fixed: {limit}}}"),
                false,
            )?;
            Some(edit(
                "limit",
                format!("to {limit} concurrent requests per instance"),
                [set],
            ))
        });
    Some(site.lever(rungs))
}

pub(super) fn rate_limit(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let rungs = [2.0, 0.8, 0.4].into_iter().filter_map(|share| {
        let rate = share_of_capacity(site, id, share);
        let set = admit(
            site,
            "rate_limit",
            &format!("{{token_bucket: {{rate: {rate}, burst: 10}}}}"),
            false,
        )?;
        Some(edit("limit", format!("to {rate} per instance"), [set]))
    });
    Some(site.lever(rungs))
}

pub(super) fn limit_per_key(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let keys = site
        .model
        .workloads
        .iter()
        .filter_map(|workload| Some(workload.keys?.count))
        .max()?;
    let rungs = [0.5, 0.25, 0.1, 0.03, 0.01]
        .into_iter()
        .filter_map(|share| {
            let rate = share_of_capacity(site, id, share);
            let limit = format!("{{token_bucket: {{rate: {rate}, burst: 10}}, keys: {keys}}}");
            Some(edit(
                format!("limit each key to {rate} at each instance of"),
                "",
                [admit(site, "rate_limit", &limit, true)?],
            ))
        });
    site.value["admission"]["rate_limit"]["keys"]
        .is_null()
        .then(|| site.lever(rungs))
}

pub(super) fn priority_shedding(site: &Site<'_>) -> Option<Lever> {
    let lever = site.switch(
        "let",
        "shed requests of a low priority first",
        admit(site, "priority_shedding", "{}", false),
    );
    (!site
        .model
        .workloads
        .iter()
        .map(|workload| workload.priority)
        .all_equal())
    .then_some(lever)
}

/// Under load, refuses the workloads with a lower SLO.
pub(super) fn refuse_minor(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let model = site.model;
    let minor = (0..model.workloads.len()).filter(|workload| {
        is_minor(model, *workload) && Reach::of_workload(model, *workload).has_service(id)
    });
    let minor = minor
        .map(|workload| &model.workloads[workload].name)
        .join(", ");
    let pools = model.services[id]
        .pools
        .iter()
        .map(|pool| pool.size)
        .filter(|size| *size > 1);
    let room = Amount::Count(
        pools
            .min()
            .unwrap_or(model.services[id].workers.min(32))
            .into(),
    );
    let refuse = |factor| {
        let held = room.times(factor);
        let set = site.set(
            "refuse",
            format!("{{workloads: [{minor}], concurrency: {held}}}"),
        );
        edit(
            "let",
            format!("shed `{minor}` above a concurrency of {held}"),
            [set],
        )
    };
    (!minor.is_empty() && site.value["refuse"].is_null())
        .then(|| site.lever([1.0, 0.5, 0.25].map(refuse)))
}

pub(super) fn degrade(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let has_optional = site
        .model
        .has_step(id, |step| matches!(step, Step::Call { optional: true, .. }));
    let lever = site.switch(
        "let",
        "skip optional calls while requests queue for 50ms",
        [site.set("degrade", "{queue_wait: 50ms}")],
    );
    (has_optional && site.model.services[id].admission.degrade.is_none())
        .then(|| lever.but(Caveat::Hides))
}

/// Refuses all requests of a workload with a lower SLO, where they come in.
pub(super) fn block(site: &Site<'_>, id: usize) -> Option<Lever> {
    let (model, workload) = (site.model, &site.model.workloads[id]);
    let entry = &model.services[workload.target.service].name;
    let set = Set::new(
        format!("services.{entry}.refuse"),
        format!("{{workloads: [{}]}}", workload.name),
    );
    let lever = site
        .switch("block", format!("at `{entry}`"), [set])
        .but(Caveat::Drops("its work is not done"));
    (is_minor(model, id)
        && model.services[workload.target.service]
            .admission
            .refuse
            .is_none())
    .then_some(lever)
}

fn pools<'v>(site: &'v Site<'_>) -> impl Iterator<Item = (&'v String, u64, &'v Value)> {
    let pools = site.value["pools"].as_object().into_iter().flatten();
    pools.filter_map(|(name, pool)| Some((name, pool["size"].as_u64()?, pool)))
}

pub(super) fn poolers(site: &Site<'_>) -> Vec<Lever> {
    let own = pools(site).filter(|(.., pool)| pool["shared"] != true);
    let shared = own.filter_map(|(name, size, pool)| {
        let share = |factor: u64| {
            let sets = [
                site.set(&format!("pools.{name}.shared"), true),
                site.set(&format!("pools.{name}.size"), factor * size),
            ];
            let words = format!("a pooler with {} connections for `{name}`", factor * size);
            Edit {
                reach: factor as f64,
                ..edit("give", words, sets)
            }
        };
        Some(
            site.lever([1, 2, 4].map(share))
                .at(vec![pool["to"].as_str()?.to_owned()]),
        )
    });
    shared.collect()
}
