//! Recipes that change the steps of an endpoint.

use super::owner::{called, values_within};
use super::site::{Site, edit};
use super::usual_ms;
use crate::catalogue::yaml;
use crate::cure::change::{Caveat, Edit, Lever};
use crate::is_within;
use itertools::Itertools;
use model::{Set, Step, Target, is_stateful, written_calls};
use serde_json::{Value, json};
use sorted::Ordered;
use trials::quantity::number;

/// The steps that have a key, at any depth, with their paths.
fn steps<'v>(site: &'v Site<'_>, key: &'v str) -> impl Iterator<Item = (String, &'v Value)> {
    let all = values_within(&site.value, &site.owner.path).into_iter();
    all.filter(move |(_, step)| step.get(key).is_some())
}

/// The calls that an endpoint makes of another one.
struct Call<'v> {
    target: Target,
    name: String,
    steps: Vec<(String, &'v Value)>,
}

impl Call<'_> {
    fn replaced(&self, new: impl Fn(&Value) -> Value) -> Vec<Set> {
        self.steps
            .iter()
            .map(|(path, step)| Set::new(path, yaml(&new(step))))
            .collect()
    }
}

/// A lever for each endpoint that is called, which acts at that callee.
fn for_calls(site: &Site<'_>, lever: impl Fn(&Call<'_>) -> Option<Lever>) -> Vec<Lever> {
    let all = steps(site, "call").filter_map(|step| Some((called(site.model, step.1)?, step)));
    let by_target = all
        .ordered_by_key(|(target, _)| *target)
        .chunk_by(|(target, _)| *target);
    let levers = by_target.into_iter().filter_map(|(target, own)| {
        let (name, steps) = (
            site.model.target_name(target),
            own.map(|(_, step)| step).collect(),
        );
        let callee = site.model.services[target.service].name.clone();
        Some(
            lever(&Call {
                target,
                name,
                steps,
            })?
            .at(vec![callee]),
        )
    });
    levers.collect()
}

pub(super) fn caches(site: &Site<'_>) -> Vec<Lever> {
    for_calls(site, |call| {
        let rungs = [50, 80, 90].map(|hits| {
            let sets = call.replaced(
                |step| json!({"cache": {"hit_ratio": format!("{hits}%"), "miss": [step]}}),
            );
            Edit {
                reach: 100.0 / f64::from(100 - hits),
                ..edit(
                    format!("cache `{}` in", call.name),
                    format!("with a hit ratio of {hits} %"),
                    sets,
                )
            }
        });
        let is_cached = call
            .steps
            .iter()
            .any(|(path, _)| path.contains(".cache.miss."));
        site.reading(
            &[call.target],
            site.lever(rungs)
                .but(Caveat::Guesses("so many lookups hit")),
        )
        .filter(|_| !is_cached)
    })
}

/// Serves expired entries while they are refreshed, so that the source of a cache may be slow or down for that long.
pub(super) fn serve_stale(site: &Site<'_>) -> Lever {
    let caches = Vec::from_iter(steps(site, "cache").filter(|(_, step)| {
        let cache = &step["cache"];
        !cache["ttl"].is_null() && !cache["keys"].is_null() && cache["grace"].is_null()
    }));
    let rungs = ["10s", "1m", "10m"].map(|grace| {
        let sets = caches.iter().flat_map(|(path, _)| {
            [("coalesce", "true"), ("grace", grace)]
                .map(|(key, value)| Set::new(format!("{path}.cache.{key}"), value))
        });
        edit(
            "let the cache of",
            format!("coalesce its misses and serve expired entries for {grace}"),
            sets,
        )
    });
    Lever {
        probe: rungs.len() - 1,
        ..site.lever(rungs)
    }
    .but(Caveat::Assumes("stale responses will do"))
}

/// Stops an endpoint that runs or waits for too long, so that it cannot hold up the others. A consumer also drops the message,
/// which would otherwise be redelivered until an attempt happens to be fast.
pub(super) fn time_limit(site: &Site<'_>, own: Target) -> Option<Lever> {
    let mut queues = site
        .model
        .queues
        .iter()
        .enumerate()
        .filter(|(_, queue)| queue.consumers.contains(&own))
        .peekable();
    let is_consumer = queues.peek().is_some();
    // An SLO for lost messages would not see the jobs that are dropped.
    let counts_losses = queues.any(|(id, _)| {
        site.model
            .slo
            .lost_messages
            .iter()
            .any(|(queue, _)| *queue == id)
    });
    let (times, fallback) = if is_consumer {
        (["5m", "1m", "10s"], ", fallback: []")
    } else {
        (["10s", "2s", "500ms"], "")
    };
    // A limit below the usual time would abort all of the work.
    let times = times.into_iter().filter(|time| {
        !is_consumer
            || number(time) > Some(usual_ms(site.model, [own]))
            || steps(site, "choose").next().is_some()
    });
    let lever = site.lever(times.map(|time| {
        let step = format!(
            "[{{try: {}, timeout: {time}{fallback}}}]",
            yaml(&site.value)
        );
        edit(
            "abort",
            format!("after {time}"),
            [Set::new(&site.owner.path, step)],
        )
    }));
    let lever = if is_consumer {
        lever.but(Caveat::Drops("a job that fails or takes longer is dropped"))
    } else {
        lever
    };
    (!counts_losses).then_some(lever)
}

/// Gives an endpoint a copy of its service, so that other workloads do not wait for it.
pub(super) fn own_instances(site: &Site<'_>, own: Target) -> Option<Lever> {
    let (model, service) = (site.model, &site.model.services[own.service]);
    if service.endpoints.len() < 2
        || model.workloads.len() + model.queues.len() < 2
        || site.is_singled_out(own.service)
    {
        return None;
    }
    let endpoint = &service.endpoints[own.endpoint].name;
    let copy = format!("{}-{endpoint}", service.name);
    let calls = written_calls(site.loaded)
        .into_iter()
        .filter(|call| call.target == own);
    let calls = calls.map(|call| {
        let key = if call.is_of_users() { "target" } else { "call" };
        format!("{}.{key}", call.path)
    });
    let queues = model.queues.iter().filter(|queue| queue.consumers == [own]);
    let paths = calls.chain(queues.map(|queue| format!("queues.{}.consumer", queue.name)));
    let mut sets = Vec::from_iter(paths.map(|path| Set::new(path, format!("{copy}.{endpoint}"))));
    sets.first()?;
    sets.push(Set::new(
        format!("services.{copy}"),
        site.loaded
            .sources
            .value(&format!("services.{}", service.name))?,
    ));
    site.cloning(
        own.service,
        site.switch("give", "instances of its own", sets),
    )
}

/// The `hold` steps with their paths, and the name and the settings of their pool.
fn holds<'v>(
    site: &'v Site<'_>,
    own: Target,
) -> impl Iterator<Item = (String, &'v Value, &'v str, Value)> {
    let service = &site.model.services[own.service].name;
    steps(site, "hold").filter_map(move |(path, step)| {
        let name = step["hold"].as_str()?;
        Some((
            path,
            step,
            name,
            site.loaded
                .sources
                .json(&format!("services.{service}.pools.{name}"))?,
        ))
    })
}

fn is_lock(pool: &Value) -> bool {
    *pool == 1 || pool["size"] == 1
}

/// A step that does these steps.
fn block(steps: Vec<&Value>) -> String {
    yaml(&json!({"repeat": {"times": 1, "steps": steps}}))
}

fn inner(step: &Value) -> Vec<&Value> {
    step["steps"].as_array().into_iter().flatten().collect()
}

/// A second pool for an endpoint that shares one with others.
pub(super) fn own_pools(site: &Site<'_>, own: Target) -> Vec<Lever> {
    let service = &site.model.services[own.service];
    let by_pool =
        holds(site, own).filter(|(_, step, _, pool)| !is_lock(pool) && step["exclusive"] != true);
    let by_pool = by_pool
        .ordered_by_key(|(_, _, name, _)| *name)
        .chunk_by(|(_, _, name, _)| *name);
    let levers = by_pool.into_iter().filter_map(|(name, uses)| {
        let (uses, new) = (Vec::from_iter(uses), format!("{name}-{}", service.endpoints[own.endpoint].name));
        let id = service.pools.iter().position(|pool| pool.name == name)?;
        let is_exclusive = |step: &Step| matches!(step, Step::Hold { pool, usage, .. } if *pool == id && usage.is_exclusive);
        let holders = (0..service.endpoints.len()).filter(|endpoint| {
            Step::holds(site.model.steps(Target { endpoint: *endpoint, ..own }), id)
        });
        if holders.count() < 2 || site.model.has_step(own.service, is_exclusive) {
            return None;
        }
        let pool = Set::new(format!("services.{}.pools.{new}", service.name), yaml(&uses[0].3));
        let sets = [pool].into_iter().chain(uses.iter().map(|(path, ..)| Set::new(format!("{path}.hold"), &new)));
        Some(site.switch("give", format!("a pool of its own beside `{name}`"), sets))
    });
    levers.collect()
}

/// Keeps only the calls that need a connection inside its `hold`: those of the pool's server, or else of the first service of our own.
pub(super) fn shorter_holds(site: &Site<'_>, own: Target) -> Vec<Lever> {
    let model = site.model;
    let shorter = holds(site, own)
        .filter(|(.., pool)| !is_lock(pool))
        .filter_map(|(path, step, name, pool)| {
            let callees = inner(step)
                .into_iter()
                .filter_map(|step| Some(called(model, step)?.service));
            let is_server = |id: usize| pool["to"] == model.services[id].name;
            let server = callees.min_by_key(|id| {
                (
                    !is_server(*id),
                    model.is_external(*id),
                    is_stateful(model, *id) != Some(true),
                )
            })?;
            let needs_it = |step: &&Value| {
                values_within(step, "").iter().any(|(_, step)| {
                    called(model, step).is_some_and(|target| target.service == server)
                })
            };
            let (inside, outside): (Vec<&Value>, Vec<_>) =
                inner(step).into_iter().partition(needs_it);
            let mut shorter = step.clone();
            shorter["steps"] = json!(inside);
            let words = format!(
                "hold `{name}` only while it calls `{}`",
                model.services[server].name
            );
            let set = (!outside.is_empty())
                .then(|| Set::new(path, block([vec![&shorter], outside].concat())))?;
            Some(
                site.switch("let", words, [set])
                    .but(Caveat::Assumes("its other steps need no open transaction")),
            )
        });
    shorter.collect()
}

/// Does without a second connection of a pool from which the request holds one.
pub(super) fn reused_connections(site: &Site<'_>) -> Vec<Lever> {
    let all = Vec::from_iter(steps(site, "hold"));
    let nested = all.iter().filter(|(path, step)| {
        all.iter().any(|(outer, other)| {
            outer != path && is_within(path, outer) && other["hold"] == step["hold"]
        })
    });
    let reused = nested.map(|(path, step)| {
        let words = format!(
            "reuse the connection of `{}` that it holds",
            yaml(&step["hold"])
        );
        site.switch("let", words, [Set::new(path, block(inner(step)))])
    });
    reused.collect()
}

/// A lock around an endpoint whose conditional writes conflict.
pub(super) fn single_writer(site: &Site<'_>, own: Target) -> Option<Lever> {
    steps(site, "if_unchanged").next()?;
    let service = &site.model.services[own.service];
    let lock = format!("{}-lock", service.endpoints[own.endpoint].name);
    let sets = [
        Set::new(
            format!("services.{}.pools.{lock}", service.name),
            "{size: 1, shared: true}",
        ),
        Set::new(
            &site.owner.path,
            yaml(&json!([{"hold": lock, "steps": site.value}])),
        ),
    ];
    Some(site.switch("give", "a lock, so that it has one writer at a time", sets))
}
