//! What a fix must respect when it moves a key: what the system is, what its team controls, and what no run shows.

use super::owner::Part;
use super::site::{Site, edit};
use crate::cure::change::{Caveat, Edit, Id, Lever, Prior};
use crate::is_within;
use diagnosis::Effort;
use itertools::Itertools;
use model::{EventId, Scheduling, Set, Source, Step, Threading, parse_quantity, timeline};

/// More attempts would only wait for a fault to end.
const MAX_ATTEMPTS: f64 = 6.0;
/// The choices that give up a guarantee, which no run need miss.
const UNPROTECTED: [(&str, &str); 9] = [
    ("producer.acks", "leader"),
    ("producer.acks", "majority"),
    ("count_rejected", "false"),
    ("once", "false"),
    ("producer.idempotent", "false"),
    ("replication.pre_vote", "false"),
    ("strategy", "all_at_once"),
    ("rollout.strategy", "all_at_once"),
    ("replicas.unclean_election", "true"),
];

/// The last amount of a lever as one of its own, if that switches its layer off.
pub(super) fn without_protection(lever: &mut Lever) -> Option<Lever> {
    let is_of_attempts = matches!(&lever.id, Id::Lower(key) if key.ends_with(".attempts"));
    let off = (lever.rungs).pop_if(|edit| is_of_attempts && edit.sets[0].value == "1")?;
    lever.probe = lever.probe.min(lever.rungs.len().saturating_sub(1));
    let own = Lever {
        rungs: vec![off],
        probe: 0,
        ..lever.clone()
    };
    Some(own.but(Caveat::Unprotects))
}

/// A lever as it respects what the system is; `None` if it cannot.
pub(super) fn allowed(site: &Site<'_>, mut lever: Lever) -> Option<Lever> {
    // Each push is an owner itself.
    if lever.paths().any(|path| is_within(path, "config.pushes")) && site.owner.path == "config" {
        return None;
    }
    let (Id::Raise(key) | Id::Lower(key) | Id::Set(key) | Id::Spread(key) | Id::Mend(key)) =
        lever.id.clone()
    else {
        return Some(lever);
    };
    let (is_raise, model) = (matches!(lever.id, Id::Raise(_)), site.model);
    let amount = |edit: &Edit| parse_quantity(&edit.sets[0].value).map_or(0.0, |(_, value)| value);
    // A threshold of 100 % is never exceeded, and a cap of 100 % is none.
    lever.rungs.retain(|edit| edit.sets[0].value != "100%");
    super::relations::name_rate(site, &key, &mut lever);
    let word = lever.rungs.first()?.sets[0].value.clone();
    if UNPROTECTED.contains(&(&key, &word)) {
        return None;
    }
    // The number of keys describes the requests.
    if key.ends_with("rate_limit.keys") && !matches!(lever.id, Id::Set(_)) {
        return None;
    }
    if key.ends_with("strategy") && word == "blue_green" {
        lever = lever.but(Caveat::Assumes("there is room for twice the instances"));
    }
    if key.ends_with(".failure_on") && !is_raise {
        lever = lever.but(Caveat::Assumes(
            "an instance that only fails in that way need not be cut off",
        ));
    }
    match (&site.owner.part, &*key) {
        (Part::ThirdParty(_), _) if key.starts_with("outlier_ejection.") => {}
        (Part::ThirdParty(_), "instances" | "cores") => return None,
        (Part::ThirdParty(_), _) if lever.is_resource => {
            for edit in &mut lever.rungs {
                edit.words[0] = format!("ask the provider to {}", edit.words[0]);
            }
            lever.effort = Effort::Platform;
        }
        (Part::ThirdParty(_), _) => return None,
        // Kubernetes sets it for a whole node, and a longer one only hides throttling.
        (Part::Service(_), "quota.period") if is_raise => return None,
        (Part::Service(_), "quota.period") => lever.effort = Effort::Platform,
        (Part::Service(id), _)
            if is_within(&key, "discovery") && model::eureka(model, *id).is_some() =>
        {
            lever = super::eureka::shared(model, *id, &key, lever);
        }
        (Part::Service(_), "replication.reads") if word == "any" => {
            lever = lever.but(Caveat::Assumes("a read may return older data"));
        }
        (Part::Service(id), "threading") => {
            let calls = model.has_step(*id, |step| matches!(step, Step::Call { .. }));
            if !calls || model.services[*id].threading == Threading::Async {
                return None;
            }
            lever = lever.but(Caveat::Guesses("it can be rewritten for that"));
        }
        // These belong to recipes.
        (Part::Service(_), "cores") => return None,
        (Part::Service(id), "instances") if model.services[*id].autoscale.is_some() => return None,
        (Part::Service(id), "instances") if model.services[*id].has_leader() => {
            let most = f64::from(model.services[*id].instances + 2);
            lever.rungs.retain(|edit| amount(edit) <= most);
            lever.prior = Prior::Remote;
        }
        (Part::Service(id), "instances" | "autoscale.max") => return site.cloning(*id, lever),
        // A single instance would only escape the fault of its zone.
        (Part::Service(id), "zone" | "zones") if model.services[*id].max_replicas() < 2 => {
            return None;
        }
        // A service that lists all zones is spread already. Removing the list would only reorder its instances.
        (Part::Service(_), "zones")
            if site.value["zones"].as_array().map(Vec::len) == Some(model.zones.len()) =>
        {
            return None;
        }
        (Part::Service(id), "recycle") => {
            let leaks = |step: &Step| match step {
                Step::Leak(_) => true,
                Step::Hold { usage, .. } => usage.leak > 0.0 || usage.leaks_on_failure,
                _ => false,
            };
            let lever = lever.but(Caveat::Assumes("the leak may stay"));
            return model.has_step(*id, leaks).then_some(lever);
        }
        (Part::Service(id), "workers") if site.is_single_threaded(*id) => return None,
        (Part::Service(id), "workers") if is_raise => {
            let service = &model.services[*id];
            // In the model, each worker brings a core. These must do without, and `Scale` buys them.
            if service.server.scheduling == Scheduling::Fcfs && !model.may_share_cores(*id) {
                if service.threading == Threading::Async {
                    return None;
                }
                let mut held = vec![site.set("cores", service.workers)];
                // Without that key, `cores` implies it.
                if site
                    .loaded
                    .sources
                    .value(&format!("{}.scheduling", site.owner.path))
                    .is_some()
                {
                    held.push(site.set("scheduling", "processor_sharing"));
                }
                for edit in &mut lever.rungs {
                    edit.words[1] += " on the same cores";
                    edit.sets.extend(held.clone());
                }
            }
        }
        (Part::Service(_), "pools.held_per") => {
            lever = lever.but(Caveat::Assumes("its queries need not share a connection"));
        }
        (Part::Service(_), "pools.size" | "pools.idle_timeout") => {
            let path = lever.paths().next()?.rsplit_once('.')?.0.to_owned();
            let pool = site.loaded.sources.json(&path)?;
            // A pool of one is a lock.
            if pool["size"] == 1 {
                return None;
            }
            lever.places.extend(
                pool["to"]
                    .as_str()
                    .map(str::to_owned)
                    .filter(|_| !is_raise || key != "pools.size"),
            );
        }
        // A redelivery must not succeed only because it draws its work anew.
        (Part::Queue(_), "ack_timeout") if !is_raise => {
            lever.proof = vec![site.set("same_draws", true)]
        }
        (Part::Queue(_), "sharing.exclusive.rebalance.static") if word != "false" => {
            lever = lever.but(Caveat::Assumes(
                "each instance has an id of its own that survives a restart, as in a StatefulSet",
            ));
        }
        (Part::Queue(id), key) => {
            let least = super::kafka::least(site, *id, key)?;
            lever.rungs.retain(|edit| is_raise || amount(edit) >= least);
        }
        // All requests must still be sent within the run, and within the period of the batch.
        (Part::Workload(id), "batch.jitter") => {
            let Source::Batch {
                at,
                every,
                size: 2..,
                ..
            } = model.workloads[*id].source
            else {
                return None;
            };
            let left = (clock::Instant::ZERO + model.run.duration).since(at);
            let most = every.map_or(left, |every| every.min(left));
            lever
                .rungs
                .retain(|edit| amount(edit) <= most.as_millis_f64());
        }
        (Part::Endpoint(_), "wait") => lever.effort = Effort::Code,
        (Part::Endpoint(_), "once") => {
            lever.effort = Effort::Code;
            lever.rungs[0].words = [
                "use an idempotency key for the write of".to_owned(),
                String::new(),
            ];
        }
        // A model writes a full disk in the same way as a switch.
        (Part::Endpoint(_), "above" | "below") => {
            // A guard that its variable cannot reach is switched off.
            let step = lever.paths().next()?.rsplit_once('.')?.0.to_owned();
            let name = site.loaded.sources.value(&format!("{step}.if"));
            let variable = model
                .variables
                .iter()
                .find(|it| Some(&it.name) == name.as_ref());
            let max = variable.map_or(f64::INFINITY, |it| it.max);
            lever
                .rungs
                .retain(|edit| key == "below" || amount(edit) < max);
            lever = lever.but(Caveat::Assumes(
                "this value is yours to choose, and no limit of the machine",
            ));
        }
        // A restart changes nothing that could be taken back.
        (Part::Deployment, "rollback") if !site.value["change"].is_object() => return None,
        // It may wait for an earlier change, but must leave enough of the run to show its own effect.
        (Part::Push, "at") => {
            let mut earlier =
                (timeline(model).into_iter()).take_while(|event| event.path != site.owner.path);
            earlier.find(|event| {
                is_raise && matches!(event.id, EventId::Push(_) | EventId::Deployment(_))
            })?;
            lever
                .rungs
                .retain(|edit| 2.0 * amount(edit) <= model.run.duration.as_millis_f64());
            for edit in &mut lever.rungs {
                edit.words = ["delay".to_owned(), format!("until {}", edit.sets[0].value)];
            }
        }
        (Part::Calls(calls), "timeout" | "deadline") if is_raise && calls.is_of_users => {
            return None;
        }
        (Part::Calls(_), "retry.another") => {
            if let Some(repicks) = site.software().repicks {
                let set = lever.rungs.first()?.sets.first()?;
                let path = format!("{}.repicks", set.path.rsplit_once('.')?.0);
                let sets = (set.value == "true").then(|| Set::new(path, repicks.to_string()));
                lever.rungs = vec![edit(
                    "let the retry of",
                    "avoid the instances that it has tried",
                    [sets?],
                )];
            }
        }
        (Part::Calls(calls), "retry.retry_on") if is_raise => {
            let kinds = |list: &str| {
                list.split(['[', ']', ',', ' '])
                    .map(str::to_owned)
                    .collect_vec()
            };
            let possible = kinds(site.software().failures);
            if site.software().is_known()
                && !kinds(&word).iter().all(|kind| possible.contains(kind))
            {
                return None;
            }
            lever = site.repeating(&calls.targets, lever);
        }
        (Part::Calls(calls), "retry.attempts") if is_raise => {
            lever.rungs.retain(|edit| amount(edit) <= MAX_ATTEMPTS);
            lever = site.repeating(&calls.targets, lever);
        }
        _ => {}
    }
    lever.probe = lever.probe.min(lever.rungs.len().saturating_sub(1));
    Some(lever)
}
