//! The values that a user has set. Those from which others are derived are declared in the system, as if a file stated
//! them. All are then written into the model.

use model::{Set, parse_quantity};
use system::machines::Kind;
use system::notation::names;
use system::{CpuShare, Origin, Pool, Service, Sourced, System, Unreadable};

const FLAG: &str = "--set";
/// A larger count is left to the model language, which knows the limit of each key.
const MAX_COUNT: u32 = 10_000;

/// Declares the values of the services and machines that are known so far, in place of what files state or suggest.
pub(crate) fn declare(sets: &[Set], system: &mut System) {
    for set in sets {
        declare_one(set, sets, system);
    }
}

/// `None` if nothing is derived from this value.
fn declare_one(set: &Set, all: &[Set], system: &mut System) -> Option<()> {
    let machine = |zone: &str| {
        system
            .machines
            .iter()
            .position(|machine| names::service(&machine.name) == zone)
    };
    match *Vec::from_iter(set.path.split('.')) {
        ["zones", zone, "cores"] => {
            let at = machine(zone)?;
            // The size of unknown machines does not tell whether services share one.
            let is_one = system.machines[at].kind != Kind::Unknown
                || all.contains(&Set::new(format!("zones.{zone}.nodes"), "1"));
            system.machines[at].cores = Some(declared(amount(&set.value).filter(|_| is_one)?));
        }
        ["services", name, "zone"] if system.find(name).is_some() => {
            let machine = system.machines[machine(&set.value)?].name.clone();
            let service = system.service(name);
            (service.placement.machines, service.is_third_party) =
                (Some(declared(vec![machine])), false);
        }
        ["services", name, ref key @ ..] if system.find(name).is_some() => {
            declare_in(system.service(name), key, &set.value)?
        }
        _ => return None,
    }
    Some(())
}

fn declare_in(service: &mut Service, key: &[&str], value: &str) -> Option<()> {
    let runtime = &mut service.runtime;
    let count = value
        .parse()
        .ok()
        .filter(|count| (1..=MAX_COUNT).contains(count));
    let per_process =
        count.map(|count: u32| declared(count.div_ceil(runtime.process_count().max(1))));
    match *key {
        ["instances"] => service.instances = Some(declared(count?)),
        ["workers"] if !runtime.is_event_loop() => runtime.threads = Some(per_process?),
        ["threading"] if matches!(value, "blocking" | "async") => {
            runtime.blocks = Some(declared(value == "blocking"))
        }
        ["cpu_share"] => {
            service.cpu = CpuShare::Shared(declared(amount(value).filter(|share| *share <= 1.0)?))
        }
        ["cores"] => {
            let before = service.cores.replace(declared(amount(value)?));
            service.is_never_throttled |= before.is_none_or(|limit| limit.origin.is_assumed());
        }
        ["pools", store, "size"] => {
            let pool = Pool::new(Some(store.to_owned()), Some(per_process?));
            runtime.pools.retain(|other| *other != pool);
            runtime.pools.insert(0, pool);
        }
        _ => return None,
    }
    Some(())
}

fn amount(value: &str) -> Option<f64> {
    let (_, amount) = parse_quantity(value)?;
    (0.001..=f64::from(MAX_COUNT))
        .contains(&amount)
        .then_some(amount)
}

fn declared<T>(value: T) -> Sourced<T> {
    Sourced::new(value, Origin::Declared(FLAG.into()))
}

/// A misspelt zone would become a new one, which no service is on.
fn check_zone(set: &Set, all: &[Set], system: &System) -> Result<(), Unreadable> {
    let known = Vec::from_iter(system.zones.iter().map(|zone| &*zone.name));
    match *Vec::from_iter(set.path.split('.')) {
        ["zones", zone, _, ..]
            if !known.is_empty()
                && !known.contains(&zone)
                && all.iter().all(|other| other.value != zone) =>
        {
            let why = format!(
                "the model has no zone `{zone}`; name one of {}",
                known.join(", ")
            );
            Err(Unreadable::of(FLAG, why))
        }
        _ => Ok(()),
    }
}

/// The text of a model with these values, each with its origin.
pub(crate) fn written(sets: &[Set], system: &System, text: String) -> Result<String, Unreadable> {
    if sets.is_empty() {
        return Ok(text);
    }
    let read = |text: &str, sets| {
        model::read(text, "imported.yaml", &(), sets).map_err(|report| {
            let first = &report.diagnostics()[0];
            let help = first
                .help()
                .map(|help| format!("; {help}"))
                .unwrap_or_default();
            Unreadable::of(
                FLAG,
                format!("`{}`: {}{help}", first.key(), first.message()),
            )
        })
    };
    sets.iter()
        .try_for_each(|set| check_zone(set, sets, system))?;
    read(&text, sets)?;
    let why = "these values cannot be written into the model; import it without them, and edit it";
    let text = model::edited(&text, sets).ok_or_else(|| Unreadable::of(FLAG, why.into()))?;
    let sources = read(&text, &[])?.sources;
    let mut lines = Vec::from_iter(text.lines().map(str::to_owned));
    for place in sets.iter().filter_map(|set| sources.locate(&set.path)) {
        // A line with another assumption keeps the reason for that.
        if let Some(line) = lines
            .get_mut(place.line.saturating_sub(1))
            .filter(|line| !line.contains("{assumed:"))
        {
            line.truncate(line.find("  # ").unwrap_or(line.len()));
            *line += &format!("  # {}", Origin::Declared(FLAG.into()).comment());
        }
    }
    Ok(lines.join("\n") + "\n")
}
