//! Levers that raise, lower, switch, spread, cut or mend one key, by its role.

use super::allowed::{allowed, without_protection};
use super::keys::{Setting, settings};
use super::owner::Part;
use super::site::{Site, edit};
use crate::catalogue::yaml;
use crate::cure::amount::{Amount, with_times};
use crate::cure::change::{Caveat, Edit, Id, Lever, Prior, listed};
use crate::is_within;
use diagnosis::Effort;
use itertools::{Itertools, chain};
use model::{Dimension, Role, parse_quantity};
use serde_json::{Value, json};
use sorted::Ordered;
use std::sync::Arc;
use trials::quantity::{significant, written};

/// The multiples of today's amount that are tried. Hardware has small steps, as each costs money, and ends early.
pub(super) const MORE_HARDWARE: &[f64] = &[1.1, 1.25, 1.5, 1.75, 2.0, 2.5, 3.0, 4.0, 6.0, 8.0];
const MORE: &[f64] = &[1.5, 2.0, 3.0, 4.0, 6.0, 8.0, 12.0, 16.0, 32.0, 64.0];
const LESS: &[f64] = &[0.75, 0.5, 0.25, 0.1, 0.03, 0.01, 0.003];
const CUTS: &[f64] = &[0.75, 0.5, 0.25, 0.1];
/// A value is unusual from so many times its default on, or that part of it.
const UNUSUAL_FACTOR: f64 = 3.0;
/// From this length on, a constant time keeps those who wait for it in step, as a long poll or a TTL does.
const MIN_SPREAD_MS: f64 = 1e3;
/// A time is spread by these shares of it, to either side.
const SPREADS: [f64; 2] = [0.2, 0.5];
/// The first amount gives this much more than the measured demand, and at least the second factor.
const PROBE: (f64, f64) = (1.3, 2.0);

pub(super) fn levers(site: &Site<'_>) -> Vec<Lever> {
    let settings = settings(site);
    let code = settings.iter().filter(|setting| {
        matches!(setting.role, Role::Cost | Role::Defect)
            && !matches!(site.owner.part, Part::ThirdParty(_))
            // A crash in the fallback of a `try` is a deliberate exit, such as that of a leader without its lease.
            && !(setting.key == "crash" && setting.path.contains(".fallback."))
    });
    let by_key = code
        .ordered_by_key(|setting| setting.key.clone())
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
            .filter_map(|lever| allowed(site, lever))
            .flat_map(|mut lever| {
                let off = without_protection(&mut lever);
                chain([lever], off)
            });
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
    let mut lever = lever.clone();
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
fn stretched(today: &Value, factors: &[f64], edit: impl Fn(f64, String) -> Edit) -> Vec<Edit> {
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
    let moved = setting.moved();
    let prior = match value {
        Some(_) if site.loaded.sources.value(&moved.path).is_some() => Prior::Stated,
        _ if *role == Role::Detail => Prior::Remote,
        _ => Prior::Usual,
    };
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
    levers.extend(spread(site, setting, name));
    for lever in &mut levers {
        let default = yaml(&setting.schema["default"]);
        let is_back = lever
            .rungs
            .first()
            .is_some_and(|edit| edit.sets[0].value == default);
        lever.prior = match prior {
            Prior::Stated if is_back => Prior::Unusual,
            prior => prior,
        };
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
        // A platform can always be told to wait longer before it fails over.
        Role::Cost => (key == "replication.promotion").then_some(MORE),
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
            (None, Some(today)) if today.is_object() && setting.has_type("DistributionShape") => {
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
            _ if setting.schema["examples"].is_array() => continue,
            // Its preset has some value, so a large one is no modest change.
            _ if !is_raise && *role == Role::Tuning && moved.preset.is_some() => continue,
            _ if *role == Role::Hardware || is_raise && *role == Role::Threshold => continue,
            // Without one, a zone has no scheduler to tune, and a service waits as long as its zone.
            _ if setting.key == "reschedule_after" => continue,
            _ => {
                let mut amounts = setting.first_amounts();
                if !is_raise {
                    amounts.reverse();
                }
                Lever {
                    prior: Prior::Remote,
                    ..site.lever((2..).zip(amounts).map(|(reach, new)| Edit {
                        reach: reach.into(),
                        ..set_to(new.to_string())
                    }))
                }
            }
        };
        lever.id = id;
        lever.prior = match prior {
            Prior::Stated if is_unusual(setting, is_raise) => Prior::Unusual,
            Prior::Usual if lever.prior == Prior::Remote => Prior::Remote,
            prior => prior,
        };
        levers.push(lever);
    }
    for lever in &mut levers {
        lever.moves = Some(moved.clone());
    }
    levers
}

/// Whether a value lies far from the default of its key, on the side from which a lever leads back.
fn is_unusual(setting: &Setting, is_raise: bool) -> bool {
    let default = Amount::read(&setting.schema["default"]).map(Amount::value);
    // A default of 0 or 1 is the least value, and not a usual one.
    let default = default.filter(|value| ![0.0, 1.0].contains(value));
    (setting.amount().zip(default)).is_some_and(|(own, default)| {
        let ratio = own.value() / default;
        (if is_raise { ratio.recip() } else { ratio }) >= UNUSUAL_FACTOR
    })
}

/// A uniform distribution around a long constant time. That of work is not the team's to choose.
fn spread(site: &Site<'_>, setting: &Setting, name: &str) -> Option<Lever> {
    let time = Amount::read(setting.value.as_ref()?)?;
    let is_chosen = match site.owner.part {
        // A retry has a `jitter` of its own, and no library varies a timeout.
        Part::Calls(_) => false,
        _ => setting.role != Role::Cost || setting.key == "wait",
    };
    let is_long = time.is_time() && time.value() >= MIN_SPREAD_MS;
    (is_chosen && is_long && setting.has_type("DistributionShape")).then(|| {
        let rungs = SPREADS.map(|share| {
            let [low, high] = [1.0 - share, 1.0 + share]
                .map(|factor| written(Dimension::Duration, factor * time.value(), 3));
            let uniform = json!({"uniform": {"low": low, "high": high}});
            let words = format!("add {} % of jitter to `{name}` of", 100.0 * share);
            edit(words, "", [setting.set(uniform)])
        });
        Lever {
            id: Id::Spread(setting.key.clone()),
            probe: rungs.len() - 1,
            ..site.lever(rungs)
        }
    })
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
    let is_one_defect = *role == Role::Defect && values.len() == 1;
    let is_of_platform = effort == Effort::Platform && alike.len() == 1;
    let mut moved = alike
        .iter()
        .filter(|it| values.iter().any(|(path, _)| **path == it.path));
    Lever {
        id,
        effort,
        prior: Prior::Stated,
        moves: moved
            .next()
            .filter(|_| is_one_defect || is_of_platform)
            .map(|it| it.moved()),
        caveats: caveat.into_iter().collect(),
        ..lever
    }
}
