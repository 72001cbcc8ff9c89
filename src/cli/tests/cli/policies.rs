//! The manual is true about policies: it gives every default that the program has, the stacks of
//! `docs/presets.md` are read, and presets are what that page says that they are.

use model::Policy;
use policy::config::{BreakerConfig, LayerConfig, Resends};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

fn page(name: &str) -> String {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
    fs::read_to_string(docs.join(name)).unwrap()
}

/// A table: the cells of its head, and of each row.
struct Table {
    head: Vec<String>,
    rows: Vec<Vec<String>>,
}

fn cells(line: &str) -> Vec<String> {
    let inner = line.trim().trim_start_matches('|').trim_end_matches('|');
    inner
        .split('|')
        .map(|cell| cell.trim().to_owned())
        .collect()
}

fn tables(text: &str) -> Vec<Table> {
    let mut tables: Vec<Table> = Vec::new();
    let mut inside = false;
    for line in text.lines() {
        match (line.starts_with('|'), inside) {
            (true, true) if line.starts_with("| ---") => {}
            (true, true) => tables.last_mut().unwrap().rows.push(cells(line)),
            (true, false) => tables.push(Table {
                head: cells(line),
                rows: Vec::new(),
            }),
            (false, _) => {}
        }
        inside = line.starts_with('|');
    }
    for table in &tables {
        for row in &table.rows {
            assert_eq!(row.len(), table.head.len(), "{row:?}");
        }
    }
    tables
}

/// What stands in backquotes.
fn code(text: &str) -> Vec<&str> {
    text.split('`').skip(1).step_by(2).collect()
}

/// The policies of a model with these sections, which must be sound.
fn read(policies: &str, callee: &[&str]) -> Vec<Policy> {
    let callee: String = callee.iter().map(|key| format!("    {key}\n")).collect();
    let text = format!(
        "{policies}services:\n  callee:\n    instances: 6\n{callee}    endpoints: {{work: [{{compute: 1ms}}]}}\n\
         workloads:\n  users: {{target: callee.work, arrivals: {{poisson: {{rate: 10/s}}}}}}\n"
    );
    match model::read_with(&text, "page.yaml", &(), &[], &adapters::registry()) {
        Ok(loaded) => loaded.model.policies,
        Err(report) => panic!("{}\n{text}", report.render(100, false)),
    }
}

/// What a stack gives its users is a model that is read.
#[test]
fn stacks_are_models() {
    let text = page("presets.md");
    let tables = tables(&text);
    let stacks = tables
        .iter()
        .find(|table| table.head[0] == "stack")
        .unwrap();
    for row in &stacks.rows {
        let (policies, callee) = (code(&row[1]), code(&row[2]));
        assert!(!policies.is_empty() || !callee.is_empty(), "{row:?}");
        let policies: String = policies
            .iter()
            .map(|list| format!("  guarded: {list}\n"))
            .collect();
        let policies = match &*policies {
            "" => String::new(),
            list => format!("policies:\n{list}"),
        };
        read(&policies, &callee);
    }
    assert!(stacks.rows.len() > 15);
}

#[test]
fn presets_are_what_they_stand_for() {
    let mut count = 0;
    for table in tables(&(page("presets.md") + &page("../src/policy/README.md"))) {
        if table.head[1] != "stands for" {
            continue;
        }
        for row in &table.rows {
            let (preset, in_full) = (
                format!("{{preset: {}}}", code(&row[0])[0]),
                code(&row[1])[0],
            );
            let lists = match code(&table.head[0])[..] {
                [layer] => [&*preset, in_full].map(|keys| format!("[{{{layer}: {keys}}}]")),
                _ => [format!("[{preset}]"), in_full.to_owned()],
            };
            let [short, long] = lists.map(|list| {
                let policy = read(&format!("policies: {{guarded: {list}}}\n"), &[]).remove(0);
                Vec::from_iter(policy.config.layers.into_iter().map(as_far_as_keys_say))
            });
            assert_eq!(short, long, "{row:?}");
            count += 1;
        }
    }
    assert!(count >= 30, "{count}");
}

/// Without the edge cases of a library, for which there are no keys.
fn as_far_as_keys_say(mut layer: LayerConfig) -> LayerConfig {
    match &mut layer {
        LayerConfig::Retry(retry) => (retry.library, retry.resends) = (None, Resends::All),
        LayerConfig::CircuitBreaker(breaker) => breaker.library = None,
        LayerConfig::RateLimit(limit) => limit.library = None,
        LayerConfig::ClientThrottle(throttle) => throttle.library = None,
        _ => {}
    }
    bounded(layer)
}

/// A minimum of probes above their number is their number.
fn bounded(layer: LayerConfig) -> LayerConfig {
    let LayerConfig::CircuitBreaker(breaker) = layer else {
        return layer;
    };
    let probes = breaker.half_open_calls;
    let minimum = breaker
        .half_open_minimum
        .map_or(probes, |minimum| minimum.min(probes));
    LayerConfig::CircuitBreaker(BreakerConfig {
        half_open_minimum: Some(minimum),
        ..breaker
    })
}

/// The schema of models, from the policies down.
struct Schema {
    defs: Map<String, Value>,
}

/// A key of a record of the schema.
type Key = (String, String);

impl Schema {
    fn new() -> Self {
        let schema: Value = serde_json::from_str(&model::schema()).unwrap();
        let defs = schema["$defs"].as_object().unwrap().clone();
        Self { defs }
    }

    /// Layers of policies, and those keys of a service that are policies.
    fn root(&self, name: &str) -> Value {
        let service = &self.defs["ServiceShape"]["properties"][name];
        match name {
            "queue" | "balancer" | "outlier_ejection" | "admission" | "degrade" => service.clone(),
            _ => self.property(&self.defs["Layer"], "Layer", name).1,
        }
    }

    /// The property of this name, in the record or in one of its forms; with the record's name.
    fn property(&self, node: &Value, inside: &str, name: &str) -> (Key, Value) {
        let found = self
            .forms(node, inside)
            .into_iter()
            .find_map(|(owner, form)| {
                let property = form["properties"].get(name)?;
                Some(((owner, name.to_owned()), property.clone()))
            });
        found.unwrap_or_else(|| panic!("there is no `{name}` in {inside}"))
    }

    /// The records that a node stands for, each with its name.
    fn forms(&self, node: &Value, inside: &str) -> Vec<(String, Value)> {
        if let Some(path) = node["$ref"].as_str() {
            let name = path.rsplit('/').next().unwrap();
            return self.forms(&self.defs[name], name);
        }
        let mut forms = Vec::new();
        if node["properties"].is_object() {
            forms.push((inside.to_owned(), node.clone()));
        }
        for form in node["oneOf"].as_array().into_iter().flatten() {
            forms.extend(self.forms(form, inside));
        }
        forms
    }

    /// Every key of the records below a node, with its default; distributions left out.
    fn gather(&self, node: &Value, inside: &str, keys: &mut BTreeMap<Key, Option<String>>) {
        for (owner, form) in self.forms(node, inside) {
            // Other pages describe these.
            if ["AssumedShape", "DistributionShape"].contains(&&*owner) {
                continue;
            }
            for (name, property) in form["properties"].as_object().unwrap() {
                let key = (owner.clone(), name.clone());
                if keys.insert(key, default(property)).is_none() {
                    self.gather(property, &format!("{owner}.{name}"), keys);
                }
            }
        }
    }
}

/// The default as the page writes it.
fn default(property: &Value) -> Option<String> {
    match property.get("default")? {
        Value::String(text) => Some(text.clone()),
        other => Some(other.to_string()),
    }
}

/// A default stands in a table whose head has the path of its keys, or else in the text as `key: default`.
#[test]
fn defaults_are_those_of_the_schema() {
    let schema = Schema::new();
    let pages = ["model/policies.md", "model/routing.md", "model/services.md"];
    let text = pages.map(page).concat();
    let (mut told, mut wrong) = (BTreeSet::new(), Vec::new());
    for table in tables(&text) {
        let (&[root], "default") = (&code(&table.head[0])[..], &*table.head[1]) else {
            continue;
        };
        for row in &table.rows {
            let paths = code(row[0].split("(alias").next().unwrap());
            for (path, shown) in paths.iter().zip(row[1].splitn(paths.len(), ", ")) {
                let mut names = root.split('.').chain(path.split('.'));
                let top = (Key::default(), schema.root(names.next().unwrap()));
                let (key, node) =
                    names.fold(top, |(_, node), name| schema.property(&node, root, name));
                // The keys of a map have defaults of their own.
                if default(&node)
                    .is_some_and(|real| real != "{}" && real != shown.trim_matches('`'))
                {
                    wrong.push(format!("{root}.{path} is {:?}", default(&node)));
                }
                told.insert(key);
            }
        }
    }

    let mut keys = BTreeMap::new();
    schema.gather(&schema.defs["Layer"], "Layer", &mut keys);
    for root in [
        "queue",
        "balancer",
        "outlier_ejection",
        "admission",
        "degrade",
    ] {
        schema.gather(&schema.root(root), root, &mut keys);
    }
    assert!(keys.len() > 100, "{keys:?}");
    let prose = String::from_iter(text.split("```").step_by(2));
    for (key, default) in keys {
        if let Some(default) = default.filter(|_| !told.contains(&key)) {
            let is_said = |end| prose.contains(&format!("{}: {default}{end}", key.1));
            if ![',', '}', '`'].into_iter().any(is_said) {
                wrong.push(format!("{key:?} is {default}"));
            }
        }
    }
    assert!(wrong.is_empty(), "the manual must say: {wrong:#?}");
}
