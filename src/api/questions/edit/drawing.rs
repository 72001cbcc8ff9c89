//! Changes of a model's shape: boxes, and the arrows between them.
//!
//! | id | value |
//! | --- | --- |
//! | `add services.NAME` | `service` or `database` |
//! | `add queues.NAME`, `add workloads.NAME` | the service that it leads to, as `services.NAME` |
//! | `connect PART`, `disconnect PART` | the part at the tip of the arrow |
//! | `rename PART` | the new name |
//! | `remove PART` | |
//! | `time services.NAME.endpoints.NAME` | the mean of its own time |
//! | `pool services.NAME.pools.CALLEE` | the size of a new pool, which its calls of that service hold |
//! | `cache services.NAME` | the service whose responses it caches, as `services.NAME` |
//! | `uncache STEP` | |

use super::references::{Draft, is_of_name};
use super::{cache, find, time};
use crate::Error;
use model::{Document, Loaded, WrittenValue};

const SERVICE: &str =
    "{workers: 16, stateful: false, endpoints: {get: [{compute: {exponential: {mean: 10ms}}}]}}";
const DATABASE: &str =
    "{workers: 4, stateful: true, endpoints: {query: [{compute: {exponential: {mean: 5ms}}}]}}";
const ARRIVALS: &str = "{poisson: {rate: 50/s}}";

impl Draft<'_> {
    pub(super) fn draw(&mut self, verb: &str, path: &str, value: &str) -> Result<(), Error> {
        let loaded = &self.template()?.loaded(&[])?;
        let (section, name) = path.split_once('.').unwrap_or_default();
        let (_, name) = name
            .split_once(".endpoints.")
            .filter(|_| verb == "rename")
            .unwrap_or(("", name));
        let place = || loaded.sources.locate(path).ok_or_else(|| unknown(path));
        match verb {
            "add" => {
                check_name(loaded, name)?;
                let part = match (section, value) {
                    ("services", "database") => DATABASE.to_owned(),
                    ("services", _) => SERVICE.to_owned(),
                    ("queues", _) => format!("{{consumer: {}}}", endpoint(loaded, value)?),
                    _ => format!(
                        "{{target: {}, arrivals: {ARRIVALS}}}",
                        endpoint(loaded, value)?
                    ),
                };
                self.write(&|document| document.set(path, &part))
            }
            "connect" => place().and_then(|_| self.connect(loaded, path, value)),
            "disconnect" | "remove" => {
                // The model must be valid first, since `prune` removes every entry with an error.
                self.check_model()?;
                place()?;
                self.write(&|document| match verb {
                    "remove" => document.remove(path),
                    _ => {
                        let steps =
                            Some(steps_to(&document, path, value)).filter(|it| !it.is_empty())?;
                        steps
                            .iter()
                            .try_rfold(document, |document, step| document.remove(step))
                    }
                })?;
                self.prune()
            }
            "rename" if value == name => Ok(()),
            "rename" => check_name(loaded, value).and_then(|()| self.rename(place()?, name, value)),
            "time" => {
                let mean = model::parse_duration(value).map_err(Error::input)?;
                self.write(&|document| time::with_own_time(document, &loaded.model, path, mean))
            }
            "cache" => self.write(&|document| cache::with_cache(document, loaded, path, value)),
            "uncache" => self.write(&|document| cache::without_cache(document, loaded, path)),
            "pool" => self.write(&|document| with_pool(document, loaded, path, value)),
            _ => Err(unknown(verb)),
        }
    }

    /// Points a workload or a queue at `to`. For a service, appends a step to each endpoint.
    fn connect(&mut self, loaded: &Loaded, from: &str, to: &str) -> Result<(), Error> {
        let key = match from.split('.').next() {
            Some("services") => "endpoints",
            Some("workloads") => "target",
            Some("queues")
                if loaded
                    .sources
                    .locate(&format!("{from}.consumers"))
                    .is_none() =>
            {
                "consumer"
            }
            _ => return self.write(&|_| None),
        };
        let path = format!("{from}.{key}");
        if key != "endpoints" {
            let target = endpoint(loaded, to)?;
            return self.write(&|document| document.set(&path, &target));
        }
        if Document::new(self.text.clone()).is_some_and(|it| !steps_to(&it, from, to).is_empty()) {
            return Err(Error::input("these two are already connected"));
        }
        let step = match to.strip_prefix("queues.") {
            Some(queue) => format!("publish: {queue}"),
            None => format!("call: {}", endpoint(loaded, to)?),
        };
        self.write(&|document| {
            let mut endpoints = document.get(&path)?.children().into_iter();
            endpoints.try_fold(document, |document, (name, _)| {
                document.insert(&format!("{path}.{name}"), usize::MAX, &step)
            })
        })
    }
}

fn unknown(what: &str) -> Error {
    Error::input(format!("the model has no `{what}`"))
}

/// Parts of different kinds may share a name in a file, but a drawing is clearer without that.
fn check_name(loaded: &Loaded, name: &str) -> Result<(), Error> {
    if name.is_empty() || !name.chars().all(is_of_name) {
        let why = format!("`{name}` is not a valid name");
        return Err(Error::input(why).help("use letters, digits, `-` and `_`"));
    }
    let has_it = |section| {
        loaded
            .sources
            .locate(&format!("{section}.{name}"))
            .is_some()
    };
    if ["services", "workloads", "queues"].into_iter().any(has_it) {
        return Err(Error::input(format!("the name `{name}` is taken")).help("choose another"));
    }
    Ok(())
}

/// The first endpoint of `services.NAME`, as calls name it.
fn endpoint(loaded: &Loaded, part: &str) -> Result<String, Error> {
    let name = part.strip_prefix("services.").unwrap_or_default();
    let service = loaded.model.services.iter().find(|it| it.name == name);
    let first = service.and_then(|it| it.endpoints.first());
    let refusal = || {
        let help = "draw it from the caller to a service, or from a service to a queue";
        Error::input("this arrow cannot end there").help(help)
    };
    Ok(format!("{name}.{}", first.ok_or_else(refusal)?.name))
}

/// The paths of the steps by which a service calls, publishes to, reads or writes another part.
pub(super) fn steps_to(document: &Document, service: &str, part: &str) -> Vec<String> {
    let (section, name) = part.split_once('.').unwrap_or_default();
    let keys: &[&str] = match section {
        "services" => &["call"],
        "queues" => &["publish"],
        _ => &["read", "write"],
    };
    let leads_there = |step: &WrittenValue| {
        let mut targets = keys.iter().filter_map(|key| step.get(key));
        targets.any(|it| it.word().split('.').next() == Some(name))
    };
    find(document, service, &leads_there)
}

fn with_pool(document: Document, loaded: &Loaded, path: &str, size: &str) -> Option<Document> {
    let (service, callee) = path.split_once(".pools.")?;
    let calls = steps_to(
        &document,
        &format!("{service}.endpoints"),
        &format!("services.{callee}"),
    );
    let held = |document: Document, call: &String| {
        let step = loaded.sources.value(call)?;
        document.set(call, &format!("{{hold: {callee}, steps: [{step}]}}"))
    };
    let document = calls.iter().try_fold(document, held)?;
    document.set(path, &format!("{{size: {size}}}"))
}
