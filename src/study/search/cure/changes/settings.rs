//! Levers that raise, lower, switch, cut or mend one key, by its role.

use super::keys::{Setting, settings};
use super::owner::Part;
use super::site::{Site, edit};
use crate::diagnosis::Effort;
use crate::search::catalogue::yaml;
use crate::search::cure::amount::{Amount, with_times};
use crate::search::cure::change::{Caveat, Edit, Id, Lever, listed};
use crate::search::is_within;
use crate::trials::quantity::significant;
use itertools::Itertools;
use model::{Dimension, EventId, Role, Scheduling, Set, Step, Threading, parse_quantity, timeline};
use serde_json::Value;
use std::sync::Arc;

/// The multiples of today's amount that are tried. Hardware has small steps, as each costs money, and ends early.
pub(super) const MORE_HARDWARE: &[f64] = &[1.1, 1.25, 1.5, 1.75, 2.0, 2.5, 3.0, 4.0, 6.0, 8.0];
pub(super) const MORE: &[f64] = &[1.5, 2.0, 3.0, 4.0, 6.0, 8.0, 12.0, 16.0, 32.0, 64.0];
pub(super) const LESS: &[f64] = &[0.75, 0.5, 0.25, 0.1, 0.03, 0.01, 0.003];
pub(super) const CUTS: &[f64] = &[0.75, 0.5, 0.25, 0.1];
/// More attempts would only wait for a fault to end.
const MAX_ATTEMPTS: f64 = 6.0;
/// The choices that give up a guarantee, which no run need miss.
const UNPROTECTED: [(&str, &str); 3] = [
    ("once", "false"),
    ("producer.idempotent", "false"),
    ("replication.pre_vote", "false"),
];
/// The first amount gives this much more than the measured demand, and at least the second factor.
const PROBE: (f64, f64) = (1.3, 2.0);

pub(super) fn levers(site: &Site<'_>) -> Vec<Lever> {
    if matches!(site.owner.part, Part::Fault | Part::Workload(_)) {
        return Vec::new();
    }
    let settings = settings(site);
    let code = settings.iter().filter(|setting| {
        matches!(setting.role, Role::Cost | Role::Defect)
            && !matches!(site.owner.part, Part::ThirdParty(_))
            // A crash in the fallback of a `try` is a deliberate exit, such as that of a leader without its lease.
            && !(setting.key == "crash" && setting.path.contains(".fallback."))
    });
    let by_key = code
        .sorted_by_key(|setting| setting.key.clone())
        .chunk_by(|setting| setting.key.clone());
    let code = by_key
        .into_iter()
        .map(|(_, alike)| rework(site, &Vec::from_iter(alike)));
    let movable = settings
        .iter()
        .filter(|setting| setting.role != Role::Defect);
    let moves = movable.flat_map(|setting| {
        let own = moves(site, setting)
            .into_iter()
            .filter_map(|lever| allowed(site, lever));
        own.map(|lever| Lever {
            in_step: in_step(&lever, setting, &settings).map(Arc::new),
            ..lever
        })
    });
    moves.chain(code).collect()
}

/// A lever for a time that moves the other times of its block by the same factor, so that the rules between them still hold.
fn in_step(lever: &Lever, own: &Setting, all: &[Setting]) -> Option<Lever> {
    let time = |setting: &Setting| {
        let amount = Amount::read(setting.value.as_ref()?)?;
        (amount.is_time() && matches!(setting.role, Role::Tuning | Role::Threshold))
            .then(|| amount.value())
    };
    let (today, (block, _)) = (
        time(own).filter(|ms| *ms > 0.0)?,
        own.path.rsplit_once('.')?,
    );
    let others = all
        .iter()
        .filter(|other| other.path != own.path)
        .filter_map(|other| {
            let (_, name) = other
                .path
                .rsplit_once('.')
                .filter(|(above, _)| *above == block)?;
            Some((
                other,
                format!("`{name}`"),
                time(other).filter(|ms| *ms > 0.0)?,
            ))
        });
    let others = Some(others.collect_vec()).filter(|others| !others.is_empty())?;
    let names = listed(others.iter().map(|(_, name, _)| name.clone()).collect());
    let mut lever = Lever {
        today: None,
        ..lever.clone()
    };
    for edit in &mut lever.rungs {
        let factor = parse_quantity(&edit.sets[0].value)?.1 / today;
        edit.words[1] += &format!(", with {names} in step");
        edit.sets.extend(
            others
                .iter()
                .map(|(other, _, ms)| other.with(Amount::time(factor * ms))),
        );
    }
    Some(lever)
}

/// Edits that multiply an amount. `edit` gets each new amount.
pub(super) fn ladder(today: Amount, factors: &[f64], edit: impl Fn(Amount) -> Edit) -> Vec<Edit> {
    let edits = today.multiples(factors).into_iter().map(|new| {
        let ratio = new.value() / today.value();
        Edit {
            reach: ratio.max(ratio.recip()),
            ..edit(new)
        }
    });
    edits.collect()
}

/// Edits that multiply all times of a distribution. `edit` gets each factor, and the new value as YAML.
pub(super) fn stretched(
    today: &Value,
    factors: &[f64],
    edit: impl Fn(f64, String) -> Edit,
) -> Vec<Edit> {
    Vec::from_iter(factors.iter().filter_map(|&factor| {
        let new = Some(with_times(today, factor)).filter(|new| new != today)?;
        Some(Edit {
            reach: factor.max(factor.recip()),
            ..edit(factor, yaml(&new))
        })
    }))
}

/// Marks a lever as more of a resource, and begins it at the measured demand.
pub(super) fn resource(site: &Site<'_>, lever: Lever) -> Lever {
    let needed = (PROBE.0 * site.leads.overload(&lever.places)).max(PROBE.1);
    let enough = lever.rungs.iter().position(|edit| edit.reach >= needed);
    Lever {
        probe: enough.unwrap_or(lever.probe),
        is_resource: true,
        ..lever
    }
}

/// The levers that raise, lower or switch a setting.
fn moves(site: &Site<'_>, setting: &Setting) -> Vec<Lever> {
    let (path, key, role, value) = (&setting.path, &setting.key, &setting.role, &setting.value);
    let is_stated = site
        .loaded
        .sources
        .value(&format!("{}.{path}", site.owner.path))
        .is_some();
    let has_fired = site.leads.has_fired(&format!("{}.{path}", site.owner.path));
    if setting.is_detail && !is_stated && !has_fired {
        return Vec::new();
    }
    let name = if matches!(site.owner.part, Part::Endpoint(_)) {
        key
    } else {
        path
    };
    let set_to = |new: String| {
        edit(
            format!("set `{name}` of"),
            format!("to {new}"),
            [setting.set(new.into())],
        )
    };
    let mut levers = super::choices::levers(site, setting, name);
    for lever in &mut levers {
        lever.is_stated = has_fired;
        if *role == Role::Design {
            lever.effort = Effort::Code;
        }
    }
    let today = match (setting.amount(), &site.owner.part, &**key) {
        // Unlike threads and connections, messages come in many thousands.
        (Some(count), Part::Queue(_), "capacity") => {
            Some(Amount::Of(Dimension::Number, count.value()))
        }
        (amount, ..) => amount,
    };
    let raises = match role {
        Role::Hardware => Some(MORE_HARDWARE),
        // A platform can always be told to wait longer before it acts. A slower start only moves the harm out of the run.
        Role::Cost => (has_fired && !is_within(key, "startup")).then_some(MORE),
        _ => Some(MORE),
    };
    let lowers = match role {
        Role::Hardware | Role::Cost => None,
        // An autoscaler that aims at a fraction of today's target only buys hardware under another name.
        Role::Threshold
            if is_within(key, "autoscale")
                && matches!(
                    today,
                    Some(Amount::Share(_) | Amount::Of(Dimension::Number, _))
                ) =>
        {
            Some(&LESS[..2])
        }
        _ => Some(LESS),
    };
    for (verb, factors, id) in [
        ("raise", raises, Id::Raise(key.clone())),
        ("lower", lowers, Id::Lower(key.clone())),
    ] {
        let (Some(factors), before) = (factors, format!("{verb} `{name}` of")) else {
            continue;
        };
        let is_raise = matches!(id, Id::Raise(_));
        let mut lever = match (today, value) {
            (Some(today), _) if today.value() > 0.0 => {
                let lever = site.lever(ladder(today, factors, |new| {
                    edit(
                        &before,
                        format!("from {today} to {new}"),
                        [setting.with(new)],
                    )
                }));
                if is_raise && matches!(role, Role::Hardware | Role::Capacity) {
                    resource(site, lever)
                } else {
                    lever
                }
            }
            (None, Some(today)) if today.is_object() => {
                let factors = &factors[..factors.len().min(5)];
                site.lever(stretched(today, factors, |factor, new| {
                    let reach = significant(factor.max(factor.recip()), 2);
                    edit(
                        &before,
                        format!("by a factor of {reach}"),
                        [site.set(path, new)],
                    )
                }))
            }
            (Some(_), _) if !is_raise => continue,
            _ if *role == Role::Hardware || is_raise && *role == Role::Threshold => continue,
            // Without one, a zone has no scheduler to tune, and a service waits as long as its zone.
            _ if setting.key == "reschedule_after" => continue,
            _ => {
                let mut amounts = setting.first_amounts();
                if !is_raise {
                    amounts.reverse();
                }
                Lever {
                    needs_lead: true,
                    ..site.lever((2..).zip(amounts).map(|(reach, new)| Edit {
                        reach: reach.into(),
                        ..set_to(new.to_string())
                    }))
                }
            }
        };
        lever.id = id;
        lever.is_stated = is_stated;
        lever.needs_lead |= !is_stated && is_raise && *role == Role::Threshold;
        levers.push(lever);
    }
    for lever in &mut levers {
        lever.today = Some(value.as_ref().map_or("not set".to_owned(), yaml));
    }
    levers
}

/// Cuts or mends all values of one key.
fn rework(site: &Site<'_>, alike: &[&Setting]) -> Lever {
    let Setting { key, role, .. } = alike[0];
    let values = alike
        .iter()
        .filter_map(|setting| Some((&setting.path, setting.value.as_ref()?)));
    let is_zero = |value: &Value| {
        *value == false || Amount::read(value).is_some_and(|amount| amount.value() == 0.0)
    };
    let values = Vec::from_iter(values.filter(|(_, value)| !is_zero(value)));
    let (id, lever) = if *role == Role::Defect {
        let mended = |value: &Value| match Amount::read(value) {
            Some(Amount::Of(Dimension::Memory, _)) => "0B",
            Some(_) => "0",
            None => "false",
        };
        let sets = values
            .iter()
            .map(|(path, value)| site.set(path, mended(value)));
        (
            Id::Mend(key.clone()),
            site.switch(format!("remove `{key}` from"), "", sets),
        )
    } else if let [(path, value)] = values[..]
        && let Some(today) = Amount::read(value)
    {
        // A loop of calls can often become one call.
        let factors = if let Amount::Count(_) = today {
            &LESS[1..]
        } else {
            CUTS
        };
        let cut = |new| {
            edit(
                format!("cut `{key}` of"),
                format!("from {today} to {new}"),
                [site.set(path, new)],
            )
        };
        (
            Id::Cut(key.clone()),
            site.lever(ladder(today, factors, cut)),
        )
    } else {
        let cut = |factor: &f64| {
            let sets = values
                .iter()
                .filter_map(|(path, value)| match Amount::read(value) {
                    Some(amount) => Some(site.set(path, amount.times(*factor))),
                    None => Some(with_times(value, *factor))
                        .filter(|new| new != *value)
                        .map(|new| site.set(path, yaml(&new))),
                });
            let by = format!("by about {} %", 100.0 - 100.0 * factor);
            Edit {
                reach: factor.recip(),
                ..edit(format!("cut `{key}` of"), by, sets)
            }
        };
        (Id::Cut(key.clone()), site.lever(CUTS.iter().map(cut)))
    };
    let is_code = matches!(site.owner.part, Part::Endpoint(_)) || is_within(key, "startup.steps");
    let (effort, caveat) = match &id {
        Id::Cut(key) if key == "repeat.times" => (
            Effort::Code,
            Some(Caveat::Assumes(
                "fewer rounds can do the work of all, as a batch does",
            )),
        ),
        Id::Cut(_) if is_code => (
            Effort::Code,
            Some(Caveat::Guesses("the code can do with that")),
        ),
        Id::Cut(key) if is_within(key, "startup") => (
            Effort::Platform,
            Some(Caveat::Guesses("it can start that fast")),
        ),
        Id::Cut(_) => (Effort::Platform, None),
        Id::Mend(key) if key == "exclusive" => (
            Effort::Code,
            Some(Caveat::Guesses("it is correct without the lock")),
        ),
        _ => (Effort::Code, None),
    };
    let today = match (&id, &values[..]) {
        (Id::Mend(_), [(_, value)]) => Some(yaml(value)),
        _ => None,
    };
    Lever {
        id,
        effort,
        today,
        caveats: caveat.into_iter().collect(),
        ..lever
    }
}

/// A lever as it respects what the system is; `None` if it cannot.
fn allowed(site: &Site<'_>, mut lever: Lever) -> Option<Lever> {
    let (Id::Raise(key) | Id::Lower(key) | Id::Set(key)) = lever.id.clone() else {
        return (!matches!(site.owner.part, Part::ThirdParty(_))).then_some(lever);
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
            lever.needs_lead = true;
        }
        // Against anything but load, more instances would only dilute a fault.
        (Part::Service(id), "instances" | "autoscale.max") => {
            return site.cloning(
                *id,
                Lever {
                    needs_lead: true,
                    ..lever
                },
            );
        }
        (Part::Service(id), "workers") if site.is_single_threaded(*id) => return None,
        (Part::Service(id), "workers") if is_raise => {
            let service = &model.services[*id];
            // In the model, each worker brings a core. These must do without, and `Scale` buys them.
            if service.server.scheduling == Scheduling::Fcfs && !model.may_share_cores(*id) {
                if service.threading == Threading::Async {
                    return None;
                }
                lever.proof = vec![
                    site.set("scheduling", "processor_sharing"),
                    site.set("cores", service.workers),
                ];
                lever.shares_cores = Some(service.name.clone());
                lever
                    .rungs
                    .iter_mut()
                    .for_each(|edit| edit.words[1] += " on the same cores");
            }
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
        (Part::Queue(id), key) => {
            let least = super::kafka::least(site, *id, key)?;
            lever.rungs.retain(|edit| is_raise || amount(edit) >= least);
        }
        // Fewer branches would give less of the response.
        (Part::Endpoint(_), "parallel.times" | "parallel.require") => return None,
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
        // Each push is an owner itself.
        (Part::Config, _) if is_within(&key, "pushes") => return None,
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
        (Part::Calls(calls), "retry.attempts") => {
            lever
                .rungs
                .retain(|edit| amount(edit) >= 2.0 && (!is_raise || amount(edit) <= MAX_ATTEMPTS));
            if is_raise {
                lever = site.repeating(&calls.targets, lever);
            }
        }
        _ => {}
    }
    lever.probe = lever.probe.min(lever.rungs.len().saturating_sub(1));
    Some(lever)
}
