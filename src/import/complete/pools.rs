//! Pools of connections: which steps hold one, and how large each is.

use super::concurrency::UNLIMITED;
use super::flow::Flow;
use super::holding::Holder;
use system::notation::{duration, guess};
use system::{CallLimit, Origin, Pool, Service, Sourced, Step, System};

/// The size of a pool that no file states: the default of HikariCP and of node-postgres.
const SIZE: u32 = 10;
/// That of a pool which nothing shows: the largest of the usual defaults, which is ADO.NET's.
const UNSEEN_SIZE: u32 = 100;
/// It has at least so many times the connections that were in use, so that the guess seldom makes a queue.
const UNSEEN_HEADROOM: u32 = 4;
const SEE: &str = "pool_size + max_overflow, max, maximumPoolSize";
const SEE_ORDER: &str = "race for database/sql, fifo for pgxpool";

/// Gives each service the pools that its steps hold, or that its files state.
pub(super) fn add(flow: &Flow, system: &mut System) {
    let databases = system.names_of(Service::is_database);
    let limited = system.names_of(|service| service.runtime.max_connections.is_some());
    let (mut notes, mut gaps, mut pooled) = (Vec::new(), Vec::new(), Vec::new());
    for service in &mut system.services {
        assume_unseen(service, &databases);
        let mut guessed = hold_stated(service, &databases, &mut notes);
        let (name, held) = (service.name.clone(), held_stores(service));
        let holder = |store| Holder {
            flow,
            name: &name,
            store,
        };
        let is_database =
            |store: &&String| databases.contains(store) || *store == Pool::UNSEEN_STORE;
        if let (Some(measured), Some(store)) =
            (service.load.in_use.held(), held.iter().find(is_database))
        {
            service.load.in_use.pool = Some(store.clone());
            guessed.retain(|other| other != store);
            let gap = holder(store).fit(service, measured, !system.is_timed);
            gaps.extend(gap.map(|gap| (name.clone(), gap)));
        }
        let mut pools = Vec::new();
        for store in &held {
            let held_per = guessed
                .contains(store)
                .then(|| holder(store).assume(service));
            pools.push(pool(
                service,
                store,
                held_per.flatten(),
                limited.contains(store),
            ));
        }
        pooled.extend(held.iter().cloned());
        let limits = service.load.call_limits.iter().filter(|(pool, _)| {
            let mut steps = service
                .endpoints
                .iter()
                .flat_map(|endpoint| &endpoint.steps);
            steps.any(|step| step.holds(pool))
        });
        pools.extend(limits.map(|(pool, limit)| call_pool(service, pool, *limit)));
        if let Some((_, origin)) = pools.first() {
            let texts: Vec<&str> = pools.iter().map(|(text, _)| &**text).collect();
            service.set("pools", format!("{{{}}}", texts.join(", ")), origin.clone());
        }
        for store in guessed {
            notes.push((
                name.clone(),
                format!("no span or metric shows how long it keeps a connection to {store}"),
            ));
        }
    }
    for store in limited.iter().filter(|store| pooled.contains(store)) {
        limit_connections(system.service(store));
    }
    for (service, text) in notes {
        system.note(service, text);
    }
    for (service, (kind, text)) in gaps {
        system.gap(kind, &service, text);
    }
}

/// Nearly every client of a database has a pool, and calm traces do not show one that is large enough for them.
fn assume_unseen(service: &mut Service, databases: &[String]) {
    let is_known = !service.runtime.pools.is_empty() || !held_stores(service).is_empty();
    let limits = &service.load.call_limits;
    let database = databases
        .iter()
        .find(|it| service.calls().any(|(callee, _)| callee == *it));
    let is_limited = |store: &&String| {
        let names = [
            CallLimit::Shared(1).pool(store),
            CallLimit::pool_of_calls(store),
        ];
        names.iter().any(|name| limits.contains_key(name))
    };
    if let Some(store) =
        database.filter(|it| service.load.has_spans && !is_known && !is_limited(it))
    {
        let peak = service.load.connections.get(store).copied().unwrap_or(1);
        let size = UNSEEN_SIZE.max(peak.saturating_mul(UNSEEN_HEADROOM));
        let size = Sourced::assumed(size, "no file or span shows a pool");
        service.runtime.pools.push(Pool::new(None, Some(size)));
    }
}

/// The model has one limit for all instances of a store.
fn limit_connections(store: &mut Service) {
    if let Some(each) = store.runtime.max_connections.clone() {
        let max = each.value.saturating_mul(store.instance_count());
        store.set("connections", format!("{{max: {max}}}"), each.origin);
    }
}

fn held_stores(service: &mut Service) -> Vec<String> {
    let mut held: Vec<String> = Vec::new();
    for endpoint in &mut service.endpoints {
        Step::walk(&mut endpoint.steps, &mut |step| match step {
            Step::Hold(store, _) if !held.contains(store) => held.push(store.clone()),
            _ => {}
        });
    }
    held.retain(|pool| !service.load.call_limits.contains_key(pool));
    held
}

/// Finds the store of each pool that a file states, and lets calls to it hold a connection where no span shows that.
/// Returns the stores whose holds are guesses.
fn hold_stated(
    service: &mut Service,
    databases: &[String],
    notes: &mut Vec<(String, String)>,
) -> Vec<String> {
    let limits = &service.load.call_limits;
    service
        .runtime
        .pools
        .retain(|pool| pool.to.as_ref().is_none_or(|to| !limits.contains_key(to)));
    let held = held_stores(service);
    let callees = service
        .calls()
        .map(|(callee, _)| callee.to_owned())
        .collect::<Vec<_>>();
    let database = callees
        .iter()
        .find(|callee| databases.contains(callee))
        .or(held.first())
        .cloned();
    let mut guessed = Vec::new();
    for at in 0..service.runtime.pools.len() {
        let store = service.runtime.pools[at].to.clone().or(database.clone());
        let is_used = |store: &String| held.contains(store) || callees.contains(store);
        let Some(store) = store.filter(is_used) else {
            let text = "has the settings of a pool, but no call shows which store it is for: it is left out";
            notes.push((service.name.clone(), text.to_owned()));
            continue;
        };
        service.runtime.pools[at].to = Some(store.clone());
        // Traces may have shown the same pool as a limit of the calls.
        let size = service.runtime.pools[at].size.as_ref();
        let limit = service
            .load
            .call_limits
            .get(&CallLimit::pool_of_calls(&store));
        let is_traced = size.is_some_and(|size| limit == Some(&CallLimit::Shared(size.value)));
        if is_traced
            || guessed.contains(&store)
            || held.contains(&store) && store != Pool::UNSEEN_STORE
        {
            continue;
        }
        for endpoint in &mut service.endpoints {
            hold_calls(&mut endpoint.steps, &store);
        }
        guessed.push(store);
    }
    guessed
}

/// Holds a connection from a call to the store up to the last one that follows without a call elsewhere.
fn hold_calls(steps: &mut Vec<Step>, store: &str) {
    let mut at = 0;
    while at < steps.len() {
        let is_plain = |step: &Step| {
            !step.calls_any(|callee| callee != store) && !matches!(step, Step::Parallel(_))
        };
        let is_first = matches!(steps[at], Step::Call { .. } | Step::Repeat(..))
            && is_plain(&steps[at])
            && steps[at].calls_service(store);
        if is_first {
            let run = steps[at..].iter().take_while(|step| is_plain(step)).count();
            let last = steps[at..at + run]
                .iter()
                .rposition(|step| step.calls_service(store))
                .unwrap_or(0);
            let held = steps.drain(at..=at + last).collect();
            steps.insert(at, Step::Hold(store.to_owned(), held));
        } else {
            steps[at]
                .step_lists_mut()
                .into_iter()
                .for_each(|inner| hold_calls(inner, store));
        }
        at += 1;
    }
}

/// The entry of `pools` for a store. An instance has the connections of all its processes.
fn pool(
    service: &Service,
    store: &str,
    held_per: Option<String>,
    is_limited: bool,
) -> (String, Origin) {
    let pools = || service.runtime.pools_to(store);
    let processes = service.runtime.process_count();
    let mut stated = service.runtime.processes.iter();
    let has_unknown_processes =
        service.runtime.own_cores().is_some() && stated.any(|count| count.origin.is_assumed());
    let is_unseen = store == Pool::UNSEEN_STORE && service.load.in_use.pool.is_none();
    let peak = service.load.connections.get(store).copied().unwrap_or(1);
    let (size, origin) = match pools().find_map(|pool| pool.size.clone()) {
        Some(size) if !size.origin.is_assumed() && has_unknown_processes => {
            let [size, low, high] =
                [processes, 1, processes.max(8)].map(|count| size.value.saturating_mul(count));
            let see = service.runtime.see.unwrap_or("the number of its processes");
            (
                guess::between(size, low, high, see),
                Origin::assumed("each process has a pool of its own"),
            )
        }
        Some(size) if !size.origin.is_assumed() && is_unseen => (
            guess::one_of(
                size.value.saturating_mul(processes),
                UNLIMITED,
                "whether its requests wait with a connection",
            ),
            Origin::Assumed(format!(
                "its waiting holds this pool, whose size is {}",
                size.origin.comment()
            )),
        ),
        Some(size) if !size.origin.is_assumed() => (
            size.value.saturating_mul(processes).to_string(),
            size.origin,
        ),
        size => {
            let size = size.map_or(SIZE, |size| size.value).max(peak);
            let [size, low, high] =
                [size, peak, (2 * size).max(100)].map(|size| size.saturating_mul(processes));
            (
                guess::between(size, low, high, SEE),
                Origin::assumed("no file states its size"),
            )
        }
    };
    let wait = pools().find_map(|pool| pool.max_wait.as_ref());
    let wait = wait.map_or(String::new(), |wait| {
        let mut time = duration(wait.value);
        if service.runtime.has_unknown_pool_wait && wait.origin.is_assumed() {
            // HikariCP accepts no less, and few raise the default.
            time = guess::between(&time, "250ms", &time, "the timeout of the pool");
        }
        format!(", max_wait: {time}")
    });
    let held_per = held_per.map_or(String::new(), |scope| format!(", held_per: {scope}"));
    // In Go 1.27, `database/sql` draws the waiting request at random. The pool of pgx is fair.
    let order = match service.runtime.language.as_deref() {
        Some("go") => format!(", order: {}", guess::one_of("race", "fifo", SEE_ORDER)),
        _ => String::new(),
    };
    let to = if is_limited {
        format!(", to: {store}")
    } else {
        String::new()
    };
    (
        format!("{store}: {{size: {size}{wait}{held_per}{order}{to}}}"),
        origin,
    )
}

/// The entry of `pools` for a limit of calls.
fn call_pool(service: &Service, name: &str, limit: CallLimit) -> (String, Origin) {
    let of_instance = |size: u32| size.saturating_mul(service.runtime.process_count());
    let (size, origin) = match limit {
        CallLimit::Shared(size) => (
            of_instance(size).to_string(),
            Origin::Recorded("requests wait for each other's calls".into()),
        ),
        CallLimit::MaybeShared(size) => (
            guess::one_of(
                of_instance(size),
                UNLIMITED,
                "whether all requests share the workers that make these calls",
            ),
            Origin::assumed("never more calls at a time, but that may be a limit of each request"),
        ),
    };
    (format!("{name}: {{size: {size}}}"), origin)
}
