//! An edit goes to the option or the scenario that it names, and all of those follow an edit of the model.

use super::about;
use crate::common::send;
use model::{Document, WrittenValue};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::rc::Rc;

const SHOP: &str = "\
# A shop.
policies:
  pay:   # outermost first
    - retry: {attempts: 3}
    - timeout: 300ms
services:
  web:
    instances: 2   # one in each zone
    endpoints:
      buy:
        - compute: 2ms
        - call: stock.take
        - {call: bank.charge, policy: pay}
        - call: db.put
  stock: {workers: 4, endpoints: {take: [{compute: 1ms}, {call: db.get}]}}
  bank: {workers: 8, endpoints: {charge: [{compute: 9ms}]}}
  db: {endpoints: {get: [{compute: 1ms}], put: [{compute: 2ms}]}}
workloads:
  users: {target: web.buy, arrivals: {poisson: {rate: 9/s}}}
faults:
  - {at: 5s, for: 5s, slow: {service: bank, factor: 4}}
scenarios:
  v1.2 fails:   # seen in May
    faults:
      - {at: 9s, for: 2s, crash: {instance: web-2}}
  quiet: {}
decisions:
  retries:
    question: How often?
    options:
      five:   # as today in billing
        policies.pay.0.retry.attempts: 5
      bounded:
        policies.to_db: [{timeout: 50ms}]
        services.web.endpoints.buy.3.policy: to_db
    scenarios: [v1.2 fails]
";

fn option(name: &str) -> Value {
    json!({"decision": "retries", "option": name})
}

fn edit(text: &str, within: &Value, id: &str, value: &str) -> Value {
    let request = json!({"edit": {"within": within, "changes": [{"id": id, "value": value}]}});
    let reply = send(&json!({"request": request, "files": {"model.yaml": text}}));
    let edited = reply.pointer("/answer/result/edit").cloned();
    edited.unwrap_or(reply)
}

/// The change must replace exactly these parts of the text. Returns what it has removed besides.
#[track_caller]
fn assert_edit(within: &Value, (id, value): (&str, &str), replaced: &[(&str, &str)]) -> Value {
    let expected = replaced.iter().fold(SHOP.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    });
    let edited = edit(SHOP, within, id, value);
    assert_eq!(edited["text"].as_str(), Some(&*expected), "{edited}");
    edited["removed"].clone()
}

#[test]
fn an_edit_goes_to_the_option_or_the_scenario() {
    let (attempts, scenario) = (
        "policies.pay.retry.attempts",
        json!({"scenario": "v1.2 fails"}),
    );
    assert_edit(
        &option("five"),
        (attempts, "4"),
        &[("attempts: 5", "attempts: 4")],
    );
    assert_edit(
        &option("five"),
        ("services.bank.workers", "6"),
        &[(
            "attempts: 5\n",
            "attempts: 5\n        services.bank.workers: 6\n",
        )],
    );
    assert_edit(
        &option("bounded"),
        ("policies.to_db.timeout", "1s"),
        &[("50ms", "1s")],
    );
    assert_edit(&scenario, ("faults.1.for", "3s"), &[("for: 2s", "for: 3s")]);
    assert_edit(
        &scenario,
        ("faults.0.slow.factor", "8"),
        &[("web-2}}\n", "web-2}}\n    set: {faults.0.slow.factor: 8}\n")],
    );
    let crash = "{at: 1s, crash: {service: db}}";
    assert_edit(
        &scenario,
        ("faults.new", crash),
        &[("web-2}}\n", &format!("web-2}}}}\n      - {crash}\n"))],
    );
    assert_edit(
        &json!({"scenario": "quiet"}),
        ("run.load", "2x"),
        &[("quiet: {}", "quiet: {set: {run.load: 2x}}")],
    );
}

#[test]
fn options_follow_a_layer_or_a_step_that_moves() {
    let fallback = [
        ("    - retry", "    - fallback: {}\n    - retry"),
        ("pay.0.retry", "pay.1.retry"),
    ];
    assert_edit(&Value::Null, ("policies.pay.fallback", "on"), &fallback);
    let without_stock = [
        ("        - call: stock.take\n", ""),
        ("buy.3.policy", "buy.2.policy"),
    ];
    assert_edit(
        &Value::Null,
        ("disconnect services.web", "services.stock"),
        &without_stock,
    );
    let cached = edit(SHOP, &Value::Null, "cache services.web", "services.db");
    assert!(
        cached["text"]
            .as_str()
            .unwrap()
            .contains("buy.3.cache.miss.0.policy: to_db")
    );
}

#[test]
fn an_option_gets_the_layers_of_a_policy_that_the_model_gives_its_call_later() {
    let edited = edit(SHOP, &Value::Null, "calls.web->db.put.fallback", "on");
    let bounded = &about(&word(&edited["text"]), json!({"outline": {}}))["variants"][3];
    assert_eq!(
        bounded["set"],
        json!(["policies.web_to_db_put.timeout=50ms"])
    );
}

#[test]
fn a_pool_of_an_option_takes_the_place_of_one_that_the_model_gets_later() {
    let pool = "pool services.web.pools.bank";
    let text = edit(SHOP, &option("five"), pool, "3")["text"].clone();
    let text = edit(text.as_str().unwrap(), &Value::Null, pool, "8")["text"].clone();
    let five = model::VariantName::Option("retries".into(), "five".into());
    let changed = Document::new(word(&text)).unwrap().text_of_variant(&five);
    assert_eq!(changed.unwrap().matches("hold:").count(), 1);
}

#[test]
fn what_an_option_sets_of_a_removed_call_goes_too_and_is_named() {
    let own = "bounded:\n        policies.to_db: [{timeout: 50ms}]\n        services.web.endpoints.buy.3.policy: to_db";
    let replaced = [("        - call: db.put\n", ""), (own, "bounded: {}")];
    let removed = assert_edit(
        &Value::Null,
        ("disconnect services.web", "services.db"),
        &replaced,
    );
    let paths = ["policies.to_db", "services.web.endpoints.buy.3.policy"];
    assert_eq!(
        removed,
        json!(paths.map(|path| format!("`{path}` of the option `bounded`")))
    );
}

#[test]
fn a_scenario_that_no_longer_applies_stays_and_has_its_cause() {
    let text = edit(SHOP, &Value::Null, "services.web.instances", "1")["text"].clone();
    let variants = about(text.as_str().unwrap(), json!({"outline": {}}))["variants"].clone();
    let has_error = variants
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["error"].is_string());
    assert_eq!(Vec::from_iter(has_error), [true, false, false, false]);
}

#[test]
fn entries_are_added_renamed_and_removed_under_any_name() {
    let scenario = json!({"scenario": "v1.2 fails"});
    assert_edit(
        &scenario,
        ("entry rename", "retry: 5, #2"),
        &[("v1.2 fails", "\"retry: 5, #2\"")],
    );
    let own = "  v1.2 fails:   # seen in May\n    faults:\n      - {at: 9s, for: 2s, crash: {instance: web-2}}\n";
    assert_edit(
        &scenario,
        ("entry remove", ""),
        &[(own, ""), ("[v1.2 fails]", "[]")],
    );
    assert_edit(
        &option("a, b"),
        ("entry add", ""),
        &[("policy: to_db\n", "policy: to_db\n      \"a, b\": {}\n")],
    );
    assert_edit(
        &json!({"decision": "retries"}),
        ("entry face", "quiet"),
        &[("[v1.2 fails]", "[v1.2 fails, quiet]")],
    );
    for name in [
        "retry: 5",
        "* 2",
        "- 1",
        "it's \"so\"",
        "null",
        "a.set",
        "5",
    ] {
        let text = edit(SHOP, &option("five"), "entry rename", name)["text"].clone();
        let text = edit(&word(&text), &option(name), "run.load", "2x")["text"].clone();
        let variant = &about(&word(&text), json!({"outline": {}}))["variants"][2];
        assert_eq!(
            (&variant["name"], &variant["set"][1]),
            (&json!(name), &json!("run.load=2x"))
        );
    }
    for (name, why) in [
        ("bounded", "is taken"),
        ("no change", "unchanged model"),
        ("", "not a valid name"),
        ("all", "stands for all"),
    ] {
        let error = edit(SHOP, &option("five"), "entry rename", name)["error"].to_string();
        assert!(error.contains(why), "{name}: {error}");
    }
}

/// The scenario takes a step away, so the option's position would be beyond the list.
#[test]
fn an_option_names_the_same_call_in_each_scenario() {
    let text = SHOP
        .replace(
            "quiet: {}",
            "quiet: {set: {services.web.endpoints.buy.1: null}}",
        )
        .replace("50ms", "1us");
    let request =
        json!({"compare": {"decision": "retries", "scenario": ["quiet"], "replications": 2}});
    let rows =
        about(&format!("run: {{duration: 5s}}\n{text}"), request)["by_scenario"]["scenarios"]
            .clone();
    let quiet = rows
        .as_array()
        .unwrap()
        .iter()
        .find(|row| row["name"] == "quiet");
    let availability =
        |name: &str| quiet.unwrap()["metrics"][name]["users.availability"]["mean"].clone();
    assert_eq!([availability("five"), availability("bounded")], [1.0, 0.0]);
}

/// A control, by its part and its label.
type Field = (String, String);
type Values = BTreeMap<Field, String>;

/// A page as a user sees it, with one entry or the model selected.
struct Page {
    values: Values,
    /// Each with its part.
    controls: Vec<(String, Value)>,
    outline: Value,
}

impl Page {
    fn of(text: &str, set: &Value) -> Self {
        let reply =
            send(&json!({"request": {"outline": {}}, "set": set, "files": {"model.yaml": text}}));
        let outline = reply
            .pointer("/answer/result/outline")
            .unwrap_or_else(|| panic!("{reply}\n{text}"))
            .clone();
        let calls = items(&outline["links"]).flat_map(|link| items(&link["calls"]));
        let controls = Vec::from_iter(items(&outline["nodes"]).chain(calls).flat_map(|part| {
            let own = ["controls", "times", "more"]
                .into_iter()
                .flat_map(|key| items(&part[key]));
            let caches = items(&part["caches"]).flat_map(|cache| items(&cache["controls"]));
            own.chain(caches)
                .map(|control| (word(&part["name"]), control.clone()))
        }));
        let values = controls
            .iter()
            .map(|(part, it)| ((part.clone(), word(&it["label"])), word(&it["value"])));
        Self {
            values: values.collect(),
            controls,
            outline,
        }
    }

    /// The calls of which a value differs from the model.
    fn changed_calls(&self, model: &Self) -> Vec<&String> {
        let differs =
            |(key, value): &(&(String, String), &String)| model.values.get(key) != Some(*value);
        let parts = self
            .values
            .iter()
            .filter(differs)
            .map(|((part, _), _)| part);
        parts.filter(|part| part.contains("->")).collect()
    }
}

/// The pages that have been asked for, by their text and set. The pages after one edit are those before the next.
#[derive(Default)]
struct Pages(BTreeMap<(String, String), Rc<Page>>);

impl Pages {
    fn of(&mut self, text: &str, set: &Value) -> Rc<Page> {
        let known = self.0.entry((text.to_owned(), set.to_string()));
        Rc::clone(known.or_insert_with(|| Rc::new(Page::of(text, set))))
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn word(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

fn entry_of(variant: &Value) -> Value {
    match &variant["decision"] {
        Value::Null => json!({"scenario": variant["name"]}),
        decision => json!({"decision": decision, "option": variant["name"]}),
    }
}

/// All keys and values of a text but those of one entry.
fn without_entry(text: &str, entry: &Value) -> String {
    fn words(value: &WrittenValue, skipped: &[&str]) -> String {
        let children = value
            .children()
            .into_iter()
            .filter(|(key, _)| skipped != [key]);
        let within = children.map(|(key, own)| {
            let skipped = skipped.strip_prefix(&[&*key]).unwrap_or_default();
            format!("{key}: {},", words(&own, skipped))
        });
        format!("{}[{}]", value.word(), String::from_iter(within))
    }
    let name = |key: &str| entry[key].as_str().unwrap_or_default();
    let keys = match name("scenario") {
        "" => vec!["decisions", name("decision"), "options", name("option")],
        scenario => vec!["scenarios", scenario],
    };
    words(Document::new(text.to_owned()).unwrap().root(), &keys)
}

/// SplitMix64.
struct Dice(u64);

impl Dice {
    fn pick<T: Clone>(&mut self, all: impl IntoIterator<Item = T>) -> Option<T> {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let all = Vec::from_iter(all);
        all.get((mixed >> 33) as usize % all.len().max(1)).cloned()
    }

    /// What a user may do on this page: an id, a value, and the control that must then show that value.
    fn change(&mut self, page: &Page) -> Option<(String, String, Option<Field>)> {
        let services =
            Vec::from_iter(items(&page.outline["nodes"]).filter(|it| it["kind"] == "service"));
        let [one, other] = [(); 2].map(|()| {
            self.pick(
                services
                    .iter()
                    .map(|it| format!("services.{}", word(&it["name"]))),
            )
        });
        let (one, other, number) = (one?, other?, self.pick(2..9)?);
        let (id, value) = match self.pick(0..16)? {
            0 => (format!("add services.new{number}"), "service".to_owned()),
            1 => (format!("connect {one}"), other),
            2 | 3 => (format!("disconnect {one}"), other),
            4 => (format!("cache {one}"), other),
            5 => (format!("remove {one}"), String::new()),
            6 => (format!("rename {one}"), format!("named{number}")),
            7 => {
                let actions = items(&self.pick(services)?["actions"]);
                ("faults.new".to_owned(), word(&self.pick(actions)?["value"]))
            }
            8 => (
                word(&self.pick(items(&page.outline["faults"]))?["id"]),
                String::new(),
            ),
            dice => {
                let (part, control) = self.pick(
                    page.controls
                        .iter()
                        .filter(|(part, _)| dice > 12 || part.contains("->")),
                )?;
                let options = items(&control["options"]).map(word);
                let value = match control["kind"].as_str()? {
                    "switch" if control["value"] == "" => {
                        self.pick(options).unwrap_or("on".to_owned())
                    }
                    "switch" => String::new(),
                    "choice" => self.pick(options)?,
                    kind => format!(
                        "{number}{}",
                        [("duration", "ms"), ("rate", "/s"), ("share", "%")]
                            .iter()
                            .find(|it| it.0 == kind)
                            .map_or("", |it| it.1)
                    ),
                };
                // A new pool or cache has other labels.
                let is_shown =
                    control["kind"] != "switch" && !word(&control["id"]).starts_with("pool ");
                return Some((
                    word(&control["id"]),
                    value,
                    is_shown.then(|| (part.clone(), word(&control["label"]))),
                ));
            }
        };
        Some((id, value, None))
    }
}

/// Returns how many edits were written.
fn check_sequence(seed: u64) -> usize {
    let (mut dice, mut text, mut written) = (Dice(seed), SHOP.to_owned(), 0);
    let mut pages = Pages::default();
    let mut model = pages.of(&text, &json!([]));
    for _ in 0..10 {
        let valid = |page: &Page| {
            Vec::from_iter(
                items(&page.outline["variants"])
                    .filter(|it| it["error"].is_null())
                    .cloned(),
            )
        };
        let selected = dice
            .pick(valid(&model))
            .filter(|_| dice.pick(0..5) > Some(1));
        let (within, set) = selected.map_or((Value::Null, json!([])), |it| {
            (entry_of(&it), it["set"].clone())
        });
        let Some((id, value, control)) = dice.change(&pages.of(&text, &set)) else {
            continue;
        };
        let edited = edit(&text, &within, &id, &value);
        let about = format!("seed {seed}: {id} = {value} in {within}\n{text}\n{edited:#}");
        let Some(new_text) = edited["text"].as_str() else {
            // Values that fit are never refused for their place.
            let why = edited["error"]["diagnostics"][0]["message"].as_str();
            assert!(
                why.is_some_and(|why| control.is_none() || !why.contains("cannot be written")),
                "{about}"
            );
            continue;
        };
        let new_model = pages.of(new_text, &json!([]));
        let now = valid(&new_model);
        let same = |entry: &Value| now.iter().find(|it| entry_of(it) == *entry);
        if let Some(control) = control {
            let set = same(&within).map_or(json!([]), |it| it["set"].clone());
            assert_eq!(
                pages.of(new_text, &set).values.get(&control),
                Some(&value),
                "{about}"
            );
        }
        if within.is_null() {
            for old in valid(&model).iter().filter(|_| !id.starts_with("rename")) {
                let Some(new) = same(&entry_of(old)) else {
                    continue;
                };
                let [old, new] =
                    [(&*text, old), (new_text, new)].map(|(text, it)| pages.of(text, &it["set"]));
                let may_differ = |call: &&String| {
                    old.changed_calls(&model).contains(call)
                        || new_model.changed_calls(&model).contains(call)
                        || !model.controls.iter().any(|(part, _)| part == *call)
                };
                assert!(
                    new.changed_calls(&new_model).iter().all(may_differ),
                    "{about}"
                );
            }
        } else {
            assert!(same(&within).is_some(), "{about}");
            assert_eq!(
                without_entry(&text, &within),
                without_entry(new_text, &within),
                "{about}"
            );
            assert_eq!(
                text.split("scenarios:").next(),
                new_text.split("scenarios:").next(),
                "{about}"
            );
            assert_eq!(
                text.matches('#').count(),
                new_text.matches('#').count(),
                "{about}"
            );
        }
        (text, model, written) = (new_text.to_owned(), new_model, written + 1);
    }
    written
}

/// `STORMGLASS_EDIT_SEEDS` gives another number of sequences.
#[test]
fn random_edits_change_only_what_they_name() {
    let count = std::env::var("STORMGLASS_EDIT_SEEDS").map_or(3, |count| count.parse().unwrap());
    let written: usize = (0..count).map(check_sequence).sum();
    assert!(
        written as u64 > 5 * count,
        "only {written} edits were written"
    );
}
