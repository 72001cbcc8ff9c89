//! The time that an instance takes to start, which decides what a rollout, a restart or a scale-out costs.

use system::notation::{Words, duration, guess};
use system::{Origin, Service, System};

/// The seconds that a start usually takes. They are estimates, not measurements.
#[derive(Clone, Copy)]
struct Usual {
    shortest: f64,
    longest: f64,
}

const COMPILED: Usual = Usual {
    shortest: 0.4,
    longest: 10.0,
};
/// An interpreter or .NET loads the application first.
const LOADED: Usual = Usual {
    shortest: 1.0,
    longest: 25.0,
};
const JVM: Usual = Usual {
    shortest: 5.0,
    longest: 125.0,
};
const UNKNOWN: Usual = Usual {
    shortest: 0.8,
    longest: 125.0,
};
const LANGUAGES: [(Words, Usual); 3] = [
    (Words("go rust cpp"), COMPILED),
    (Words("nodejs python ruby php dotnet erlang"), LOADED),
    (Words("java kotlin"), JVM),
];
/// A range spans at least this factor: a limit in a file does not say how close to it a start comes.
const MIN_RANGE_FACTOR: f64 = 2.0;
/// People allow a start about twice the time that it takes.
const USED_SHARE_OF_GRACE: f64 = 0.5;
/// A bare process may start so many times faster than the fastest container.
const BARE_PROCESS_SPEEDUP: f64 = 10.0;

/// Gives an assumed `startup` to each of the user's own services.
pub(super) fn add(system: &mut System) {
    for service in system.services.iter_mut().filter(|it| !it.is_third_party) {
        add_to(service);
    }
}

/// Whether a platform creates or probes its instances. Otherwise they serve as soon as their process listens.
fn is_managed(service: &Service) -> bool {
    service.placement.is_scheduled
        || service.autoscaler.is_some()
        || service.get("liveness").is_some()
        || service.start.grace.is_some()
}

fn add_to(service: &mut Service) {
    let times = &service.start;
    let stated = [&times.earliest, &times.grace, &times.latest];
    let [earliest, grace, latest] = stated.map(|time| time.as_ref().map(|time| time.value));
    let runtime = of_runtime(service);
    let usual = runtime.unwrap_or(UNKNOWN);
    let high = latest.unwrap_or(usual.longest);
    let low = usual.shortest.min(high / MIN_RANGE_FACTOR);
    // The runtime says more than the probes, whose times are often copied from another service.
    let of_probes = grace.map(|grace| USED_SHARE_OF_GRACE * grace).or(earliest);
    let likely = of_probes.filter(|_| runtime.is_none());
    let (likely, low) = if is_managed(service) {
        (likely.unwrap_or((low * high).sqrt()), low)
    } else {
        (low, low / BARE_PROCESS_SPEEDUP)
    };
    // An instance that starts sooner still waits for its first probe.
    let earliest = earliest.unwrap_or(0.0);
    let (likely, low) = (likely.max(earliest), low.min(likely).max(earliest));
    let high = high.max(MIN_RANGE_FACTOR * earliest);
    let [likely, low, high] = [likely, low, high].map(|seconds| duration(seconds * 1e9));
    let see = "the time from the creation of an instance until it is ready";
    let why = match (stated.into_iter().flatten().next(), runtime) {
        (Some(time), _) => format!("its probes only bound it ({})", time.origin.comment()),
        (None, Some(_)) => "usual for its runtime".to_owned(),
        (None, None) => "no file states it".to_owned(),
    };
    let value = guess::between(likely, low, high, see);
    service.set("startup", value, Origin::Assumed(why));
}

fn of_runtime(service: &Service) -> Option<Usual> {
    let runtime = &service.runtime;
    let language = runtime.language.as_deref();
    let mut known = LANGUAGES.iter();
    match known.find(|(names, _)| language.is_some_and(|language| names.has(language))) {
        Some((_, usual)) => Some(*usual),
        None if service.get("proxy").is_some() => Some(COMPILED),
        // A store may have to load its data.
        None if service.keeps_data() => None,
        // The servers of Python, Ruby, PHP and Node.js compute on one core in each process.
        None => runtime.own_cores().map(|_| LOADED),
    }
}
