//! Decides how many requests an instance serves at a time, and on how many cores, from what files state and traces show.
//! What neither does is written as an assumption with its range.

use super::machines;
use system::notation::{digits, guess};
use system::{CALLERS_LIMIT, CpuShare, Origin, Service, Sourced, System};

/// The workers of a server that has no limit.
pub(super) const UNLIMITED: u32 = 10_000;
/// Those of an unknown server: many, so that the guess seldom makes a queue.
const MANY: u32 = 1_000;
/// Those of an unknown pool of threads: Tomcat's default.
const THREADS: u32 = 200;
/// The most processes of an instance if no file states their number.
const MAX_PROCESSES: u32 = 8;
const SEE_CORES: &str = "the cores of its machine";
const SEE_PROCESSES: &str = "the number of its processes";
const SEE_WORKERS: &str = "gunicorn --threads, server.tomcat.threads.max";
const SEE_WAITING: &str = "the pool or the service that it waits for";
const SEE_ABANDONED: &str = "whether its handlers pass a context or a cancellation token on";
pub(crate) const SEE_CPU: &str = "its CPU metrics, which import reads";

/// Sets `cores`, `workers` and `threading` of all services. `workers` is the user's number for those that have none.
pub(crate) fn add(workers: Option<u32>, system: &mut System) {
    let rate = system.rate();
    for service in &mut system.services {
        let instances = service.instance_count();
        let rate = rate / f64::from(instances);
        let configured = std::mem::take(&mut service.keys);

        add_cores(service, rate);
        add_workers(service, rate, workers);
        add_threading(service);
        add_abandoned(service);
        if let Some(Sourced { value, origin }) = service.autoscaler.clone() {
            service.set("autoscale", value.written(), origin);
        }
        for (key, Sourced { value, origin }) in configured {
            service.set(key, value, origin);
        }
    }
}

/// `rate` is that of all requests from outside, for each instance.
fn add_cores(service: &mut Service, rate: f64) {
    let working = service.load.working * rate;
    let threads = service.runtime.threads.as_ref();
    let shares_a_process = threads.is_none_or(|threads| threads.value > 1)
        && !matches!(service.cpu, CpuShare::InTurn(_));
    // Workers that are processes have a core each in any case. Their number counts only to weigh recorded times.
    let own = if shares_a_process || working > 0.0 {
        service.runtime.own_cores().map(f64::from)
    } else {
        None
    };
    let limit = service
        .cores
        .clone()
        .filter(|limit| own.is_none_or(|own| limit.value < own));
    let cores = match (limit, own) {
        (Some(Sourced { value, origin }), _) => {
            let text = match origin {
                Origin::Assumed(_) => guess::between(
                    digits(value),
                    digits(value.min(1.0)),
                    digits(4.0 * value),
                    SEE_CORES,
                ),
                _ => digits(value),
            };
            // The limit of a container is enforced by throttling, unless requests were seen to share cores.
            let is_shared = matches!(service.cpu, CpuShare::Shared(_)) && value >= 1.0;
            let has_quota = !origin.is_assumed() && !is_shared && !service.is_never_throttled;
            service.set("cores", text, origin);
            if has_quota {
                service.set("quota", "{period: 100ms}", Origin::Default("Linux".into()));
            }
            value
        }
        // The cores of its machine limit it, and its processes.
        (None, own) if service.placement.cores.is_some() => {
            if own.is_some() && shares_a_process {
                add_cores_of_processes(service);
            }
            own.unwrap_or(f64::INFINITY)
        }
        // An autoscaler needs to know the CPU, too.
        (None, None) if service.autoscaler.is_some() => f64::INFINITY,
        (None, own) => {
            let most = own.unwrap_or(machines::LARGE);
            let least = f64::from(service.load.too_few_cores + 1).max(working.ceil());
            let count = f64::from(service.runtime.process_count());
            let has_few_workers = threads.is_some_and(|it| f64::from(it.value) * count <= least);
            // Nothing is known about the machines of others, such as a payment provider.
            let is_ours = service.load.has_spans || service.is_store;
            if is_ours && working > 0.0 && least < most && !has_few_workers {
                let text = guess::between(digits(most), digits(least), digits(most), SEE_CORES);
                service.set("cores", text, Origin::assumed("no limit is stated"));
            } else if own.is_some() && shares_a_process {
                add_cores_of_processes(service);
            } else if service.autoscaler.is_none() {
                return;
            }
            most
        }
    };
    if working > 0.0 {
        let cores = cores.min(service.placement.cores.unwrap_or(cores));
        add_share(service, cores, working);
    }
}

/// An instance has a core for each process. If their number is a guess, its CPU limit still bounds the range.
fn add_cores_of_processes(service: &mut Service) {
    let count = service.runtime.process_count();
    let (mut text, mut origin) = processes(service);
    if let Some(limit) = &service.cores {
        if limit.value == f64::from(count) {
            (text, origin) = (count.to_string(), limit.origin.clone());
        } else if origin.is_assumed() && limit.value < f64::from(MAX_PROCESSES) {
            let see = service.runtime.see.unwrap_or(SEE_PROCESSES);
            text = guess::between(count, 1, digits(limit.value), see);
        }
    }
    service.set("cores", text, origin);
}

/// The processes of an instance, each of which computes on one core.
fn processes(service: &Service) -> (String, Origin) {
    match &service.runtime.processes {
        Some(Sourced { value, origin }) if !origin.is_assumed() => {
            (value.to_string(), origin.clone())
        }
        _ if service.is_store => (
            "1".into(),
            Origin::Default("it computes in one thread".into()),
        ),
        known => {
            let value = known.as_ref().map_or(1, |known| known.value);
            let see = service.runtime.see.unwrap_or(SEE_PROCESSES);
            (
                guess::between(value, 1, value.max(MAX_PROCESSES), see),
                Origin::assumed("one for each process"),
            )
        }
    }
}

/// Span time is not CPU time. `working` requests are in their own time at an instance, on average.
fn add_share(service: &mut Service, cores: f64, working: f64) {
    let percent = |share: f64| format!("{}%", digits(share.clamp(0.001, 1.0) * 100.0));
    // The service has carried its load.
    let possible = 0.95 * cores / working;
    let instances = service.instance_count();
    let used = service
        .cpu_used
        .clone()
        .map(|used| Sourced::new(used.value / f64::from(instances) / working, used.origin));
    let mut likely = service.cpu.likely(service.is_store).max(0.01);
    // The traced times hold what the cores have cost already: at the traced load, the guess must add little.
    let harmless =
        cores / (working + 2.0 * working.sqrt()).max((service.load.long_work / 100e6).min(1.0));
    let high = match (used, service.cpu.clone()) {
        (Some(share), _) => return service.set("cpu_share", percent(share.value), share.origin),
        (_, CpuShare::Shared(share)) if share.value * working < cores => {
            return service.set("cpu_share", percent(share.value), share.origin);
        }
        (_, CpuShare::InTurn(_) | CpuShare::All) => return,
        (_, CpuShare::Likely { .. }) => 1.0,
        (_, CpuShare::Shared(_)) => {
            likely = CpuShare::default().likely(service.is_store).min(harmless);
            1.0
        }
        (_, CpuShare::Unknown { high, .. }) => {
            likely = likely.min(harmless);
            high
        }
    };
    let high = high.min(possible);
    let share = likely.min(high);
    let low = match service.cpu {
        CpuShare::Likely { low, .. } => low,
        _ => 0.0,
    };
    let text = guess::between(
        percent(share),
        percent(share.min(low.max(0.01))),
        percent(high),
        SEE_CPU,
    );
    service.set(
        "cpu_share",
        text,
        Origin::assumed("span time is not CPU time"),
    );
}

fn add_workers(service: &mut Service, rate: f64, given: Option<u32>) {
    let runtime = &service.runtime;
    let count = runtime.process_count();
    let is_guess = |known: &Option<Sourced<u32>>| {
        known
            .as_ref()
            .is_some_and(|known| known.origin.is_assumed())
    };
    let threads = runtime.threads.clone().map(|threads| {
        // The place that says most.
        let processes = runtime
            .processes
            .clone()
            .filter(|processes| processes.value > 1 && threads.value == 1);
        Sourced::new(
            threads.value.saturating_mul(count).min(1_000_000),
            processes.map_or(threads.origin, |known| known.origin),
        )
    });
    let least = service
        .load
        .peak
        .saturating_mul(count)
        .max((1.1 * service.load.serving * rate).ceil() as u32)
        .clamp(1, UNLIMITED);
    let see = runtime.see.unwrap_or(if service.is_store {
        "max_connections"
    } else {
        SEE_WORKERS
    });
    let is_async = runtime.blocks.as_ref().is_some_and(|blocks| !blocks.value);
    let (text, origin) = match (threads, given, &service.cpu) {
        (_, _, CpuShare::InTurn(origin)) => match processes(service) {
            (text, Origin::Assumed(_)) => (text, Origin::assumed("one for each event loop")),
            (text, _) => (text, origin.clone()),
        },
        (Some(threads), ..) if !is_guess(&runtime.threads) && !is_guess(&runtime.processes) => {
            (threads.value.to_string(), threads.origin)
        }
        (_, Some(given), _) => (given.to_string(), Origin::Declared("--workers".into())),
        (Some(threads), ..) => {
            let value = threads.value.max(least);
            let origin = match threads.origin {
                Origin::Assumed(why) if why == CALLERS_LIMIT => Origin::Assumed(why),
                _ => Origin::assumed("the files leave a part of it open"),
            };
            (
                guess::between(
                    value,
                    least,
                    value.saturating_mul(8).clamp(value, value.max(MANY)),
                    see,
                ),
                origin,
            )
        }
        _ if is_async && service.load.may_hide_limit => (
            guess::between(UNLIMITED, least, UNLIMITED, SEE_WAITING),
            Origin::assumed("its server has no limit, but what it waits for may have one"),
        ),
        _ if is_async => (
            UNLIMITED.to_string(),
            Origin::Default("no limit, as a request that waits needs no thread".into()),
        ),
        _ => {
            let value = if runtime.has_threads() { THREADS } else { MANY }.max(4 * least);
            (
                guess::between(value, least, value.max(MANY), see),
                Origin::assumed("no file states it"),
            )
        }
    };
    service.set("workers", text, origin);
}

fn add_threading(service: &mut Service) {
    let is_in_turn = matches!(service.cpu, CpuShare::InTurn(_));
    let (text, origin) = match service.runtime.blocks.clone() {
        // It makes no difference without calls.
        _ if service.calls().next().is_none() && !is_in_turn => return,
        Some(Sourced { value, origin }) => {
            let [text, other] = if value {
                ["blocking", "async"]
            } else {
                ["async", "blocking"]
            };
            (
                if origin.is_assumed() {
                    guess::or(text, other)
                } else {
                    text.to_owned()
                },
                origin,
            )
        }
        None if is_in_turn => (
            "async".to_owned(),
            Origin::assumed("it computes like an event loop"),
        ),
        None => (
            guess::or("blocking", "async"),
            Origin::assumed("nothing names its server"),
        ),
    };
    service.set("threading", text, origin);
}

/// Calm recordings do not show what becomes of a request whose caller has left, but it decides whether retries make a storm.
fn add_abandoned(service: &mut Service) {
    if service.keeps_data() || service.is_broker || service.is_third_party {
        return;
    }
    // Go's `net/http` cancels the context of the request, and hyper drops its future. Other servers let the handler go on.
    let language = service.runtime.language.as_deref();
    let (values, why) = match language.filter(|it| matches!(*it, "go" | "rust")) {
        Some(language) => (["cancel", "serve"], format!("usual with {language}")),
        None if !service.routes.is_empty() => (["cancel", "serve"], "usual for a proxy".to_owned()),
        None => (["serve", "cancel"], "no file shows it".to_owned()),
    };
    let text = guess::one_of(values[0], values[1], SEE_ABANDONED);
    service.set("abandoned", text, Origin::Assumed(why));
}
