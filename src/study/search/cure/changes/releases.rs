//! Recipes for deployments, config changes and recurring pauses.

use super::owner::Part;
use super::settings::{CUTS, LESS, MORE, ladder, stretched};
use super::site::{Site, edit};
use crate::search::catalogue::yaml;
use crate::search::cure::amount::Amount;
use crate::search::cure::change::{Caveat, Lever};
use model::{ModelPath, timeline, word};

fn automatic(window: &str) -> String {
    format!("{{mode: automatic, detect: {{error_rate: 5%, over: {window}}}}}")
}

/// Whether it changes anything, and so can be bad.
fn can_be_bad(site: &Site<'_>) -> bool {
    matches!(site.owner.part, Part::Push) || site.value["change"].is_object()
}

pub(super) fn rollback(site: &Site<'_>) -> Option<Lever> {
    let rungs = ["30s", "10s", "5s"].map(|window| {
        edit(
            "roll back",
            format!("automatically at 5 % errors within {window}"),
            [site.set("rollback", automatic(window))],
        )
    });
    (can_be_bad(site) && site.value["rollback"]["mode"] != "automatic").then(|| site.lever(rungs))
}

pub(super) fn canary(site: &Site<'_>) -> Option<Lever> {
    let mut sets = vec![site.set("strategy", "canary")];
    sets.extend(
        (site.value["rollback"]["mode"] != "automatic")
            .then(|| site.set("rollback", automatic("10s"))),
    );
    let lever = site.switch("make", "a canary with an automatic rollback", sets);
    (can_be_bad(site) && word(&site.value["strategy"]) != Some("canary")).then_some(lever)
}

pub(super) fn surge(site: &Site<'_>) -> Option<Lever> {
    let strategy = "{rolling: {max_surge: 1, max_unavailable: 0}}";
    // An export can write the service's strategy into its manifest.
    let inherited = (site.value["service"].as_str())
        .map(|service| format!("services.{service}.rollout.strategy"))
        .filter(|path| {
            site.value["strategy"].is_null() && site.loaded.sources.json(path).is_some()
        });
    let set = inherited.map_or_else(
        || site.set("strategy", strategy),
        |path| model::Set::new(path, strategy),
    );
    Some(site.switch(
        "let",
        "replace one instance at a time, starting the new one first",
        [set],
    ))
}

/// Other amounts for the numbers that it sets.
pub(super) fn pushed_values(site: &Site<'_>) -> Vec<Lever> {
    let key = match site.owner.part {
        Part::Deployment => "change.set",
        _ if site.value.get("config").is_some() => "config.set",
        _ => "set",
    };
    let pushed = key.split('.').fold(&site.value, |value, key| &value[key]);
    let mut levers = Vec::new();
    for (path, value) in pushed.as_object().into_iter().flatten() {
        let Some(today) = Amount::read(value)
            .filter(|amount| amount.value() > 0.0 && ModelPath::parse(path) != ModelPath::Endpoint)
        else {
            continue;
        };
        for (verb, factors) in [("raise", MORE), ("lower", LESS)] {
            levers.push(site.lever(ladder(today, factors, |new| {
                let mut all = pushed.clone();
                all[path] = serde_json::from_str(&new.to_string())
                    .unwrap_or_else(|_| new.to_string().into());
                edit(
                    format!("{verb} `{path}` in"),
                    format!("from {today} to {new}"),
                    [site.set(key, yaml(&all))],
                )
            })));
        }
    }
    levers
}

pub(super) fn revert(site: &Site<'_>) -> Option<Lever> {
    let sets = match site.owner.part {
        Part::Deployment => vec![site.set("change", "null")],
        _ => {
            let mut events = timeline(site.model).into_iter();
            Vec::from_iter(
                events
                    .find(|event| event.path == site.owner.path)?
                    .removals(),
            )
        }
    };
    let lever = site.switch("do not make", "", sets);
    can_be_bad(site).then(|| lever.but(Caveat::Drops("it only leaves out the trigger")))
}

/// Pauses that recur, as those of a garbage collector do.
pub(super) fn shorter_pauses(site: &Site<'_>) -> Option<Lever> {
    let rungs = stretched(&site.value["mttr"], CUTS, |factor, new| {
        let by = format!("by {} %", 100.0 - 100.0 * factor);
        edit("cut the length of", by, [site.set("mttr", new)])
    });
    let lever = site
        .lever(rungs)
        .but(Caveat::Guesses("they can be that short"));
    site.value["pause"].is_object().then_some(lever)
}
