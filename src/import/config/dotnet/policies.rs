//! Sections with policies: options of the standard handler, or an application's own, whose names tell what they mean and
//! in which unit: `Retry: {Delay: '00:00:02'}`, `RetryDelayInSeconds: 2`.

use crate::document::Node;
use crate::document::Notes;
use crate::document::Sites;
use crate::illegal;
use sorted::Order;
use system::notation::{self, FlowMap, Words, duration, guess, units};
use system::{CallSettings, Origin, Slot, System};

/// The kinds of policies, with words in the names of their settings.
const KINDS: [(&str, &str); 5] = [
    ("retry", "retry retries"),
    (
        "breaker",
        "breaker circuit durationofbreak breakduration beforebreak",
    ),
    ("bulkhead", "bulkhead ratelimiter concurrencylimiter"),
    ("total", "totalrequesttimeout totaltimeout overalltimeout"),
    ("timeout", "timeout"),
];

/// What an export may add to the options of the standard handler.
const STANDARD_KEYS: [(&str, &str); 7] = [
    ("timeout", "TotalRequestTimeout.Timeout: {clock}"),
    ("timeout", "AttemptTimeout.Timeout: {clock}"),
    ("retry.attempts", "Retry.MaxRetryAttempts: {}"),
    (
        "circuit_breaker.window.time",
        "CircuitBreaker.SamplingDuration: {clock}",
    ),
    (
        "circuit_breaker.open_for",
        "CircuitBreaker.BreakDuration: {clock}",
    ),
    (
        "circuit_breaker.failure_rate",
        "CircuitBreaker.FailureRatio: {fraction}",
    ),
    (
        "circuit_breaker.minimum_calls",
        "CircuitBreaker.MinimumThroughput: {}",
    ),
];

/// The settings of one kind of policy in a section.
struct Options<'a> {
    /// Names in small letters.
    entries: Vec<(String, &'a Node)>,
    node: &'a Node,
}

/// Whether a section has its own retry or breaker.
pub(super) fn is_policy(section: &Node) -> bool {
    let found = |kind| options(section, kind).is_some_and(|options| options.is_set());
    found("retry") || found("breaker") || is_standard(section)
}

/// Whether a section has options that the standard handler has, and Polly's own strategies lack.
fn is_standard(section: &Node) -> bool {
    let limiter = section
        .named("RateLimiter")
        .named("DefaultRateLimiterOptions");
    let maps = [
        section.named("TotalRequestTimeout"),
        section.named("AttemptTimeout"),
        limiter,
    ];
    maps.iter().any(|map| !map.entries().is_empty())
        || !section
            .named("Retry")
            .named("ShouldRetryAfterHeader")
            .peek()
            .is_empty()
}

/// The kind of policy to which a setting with this name belongs.
fn kind_of(key: &str) -> Option<&'static str> {
    // The timeout of a retry is that of each attempt.
    let key = key.to_ascii_lowercase().replace("retrytimeout", "timeout");
    let found = KINDS.iter().find(|(_, words)| Words(words).occur_in(&key));
    found.map(|(kind, _)| *kind)
}

fn options<'a>(section: &'a Node, kind: &str) -> Option<Options<'a>> {
    let mut found: Option<Options<'_>> = None;
    for (key, value) in section
        .entries()
        .iter()
        .filter(|(key, _)| kind_of(key) == Some(kind))
    {
        let options = found.get_or_insert(Options {
            entries: Vec::new(),
            node: value,
        });
        if value.entries().is_empty() {
            options.entries.push((key.to_ascii_lowercase(), value));
        }
        value.walk_entries(&mut |key, value| {
            if value.entries().is_empty() {
                options.entries.push((key.to_ascii_lowercase(), value));
            }
        });
    }
    found
}

impl<'a> Options<'a> {
    fn is_set(&self) -> bool {
        let is_set = |(_, value): &(String, &Node)| {
            units::nanos(value.peek().trim_start_matches('-'), 1e9).is_some()
        };
        self.entries.iter().any(is_set)
    }

    /// The first setting whose name has one of these words, and none of the others.
    fn find(&self, words: &'static str, without: &'static str) -> Option<(&str, &'a Node)> {
        let mut found = Words(words).iter().filter_map(|word| {
            let mut entries = self.entries.iter();
            entries.find(|(key, _)| key.contains(word) && !Words(without).occur_in(key))
        });
        found.next().map(|(key, value)| (&**key, *value))
    }

    fn span(&self, words: &'static str, without: &'static str) -> Option<String> {
        let (key, value) = self.find(words, without)?;
        let nanos = time(key, value)?;
        Some(duration(nanos)).filter(|span| span != "0s")
    }

    /// The different times of the settings that are called a timeout, the shortest first.
    fn timeouts(&self) -> Vec<String> {
        let named = self.entries.iter().filter(|(key, value)| {
            key.contains("timeout") && time_of(key, value.peek()) > Some(0.0)
        });
        let mut times = Vec::from_iter(named.filter_map(|(key, value)| time(key, value)));
        times.order_by(f64::total_cmp);
        times.dedup();
        times.into_iter().map(duration).collect()
    }

    fn is_on(&self, word: &'static str) -> bool {
        let found = self.find(word, "");
        found.is_some_and(|(_, value)| value.is_true())
    }

    fn count(&self, words: &'static str) -> Option<u32> {
        const TIMES: &str = "delay interval duration second millis timeout wait";
        self.find(words, TIMES)?.1.integer()
    }
}

fn time(key: &str, value: &Node) -> Option<f64> {
    value.parsed(|text| time_of(key, text))
}

/// Nanoseconds of a time whose unit may be in its name. A bare number is one of seconds or, from a hundred on, of
/// milliseconds.
fn time_of(key: &str, text: &str) -> Option<f64> {
    const UNITS: [(&str, f64); 5] = [
        ("ms", 1e6),
        ("milliseconds", 1e6),
        ("millis", 1e6),
        ("minutes", 60e9),
        ("seconds", 1e9),
    ];
    let unit = UNITS.iter().find(|(unit, _)| key.ends_with(unit));
    let bare = match (unit, text.parse::<f64>().ok()) {
        (Some((_, unit)), _) => *unit,
        (None, Some(number)) if number >= 100.0 => 1e6,
        _ => 1e9,
    };
    units::nanos(text, bare)
}

/// The first time in a section whose name has one of these words.
pub(super) fn span<'a>(section: &'a Node, words: &'static str) -> Option<(String, &'a Node)> {
    section.entries().iter().find_map(|(key, value)| {
        let key = key.to_ascii_lowercase();
        let nanos = Words(words).occur_in(&key).then(|| time(&key, value));
        let nanos = nanos.flatten().filter(|nanos| *nanos > 0.0)?;
        Some((duration(nanos), value))
    })
}

/// Adds the policies of a section.
pub(super) fn add_layers(policy: &Node, settings: &mut CallSettings, system: &mut System) {
    let is_standard = is_standard(policy);
    if !is_standard {
        let text = "these keys are the application's own: they are read by their names, with durations as hh:mm:ss. The \
                    retry is assumed to wrap the breaker";
        system.note_at(policy, text);
    }
    let preset = if is_standard { "dotnet" } else { "polly" };
    for (kind, _) in KINDS {
        let Some(options) = options(policy, kind) else {
            continue;
        };
        for (key, node) in &options.entries {
            illegal::polly(key, node, time_of(key, node.peek()), system);
        }
        let mut origin = options.node.origin();
        let layer = match kind {
            "retry" => (retry(&options, preset, system)).map(|text| (Slot::Retry, text)),
            "breaker" => breaker(&options, preset).map(|text| (Slot::Breaker, text)),
            "bulkhead" if is_standard => bulkhead(&options).map(|text| (Slot::OuterBulkhead, text)),
            "bulkhead" => bulkhead(&options).map(|text| (Slot::Bulkhead, text)),
            kind => {
                let span = match &options.timeouts()[..] {
                    [shortest, .., longest] => {
                        origin = Origin::assumed("several keys could be this timeout");
                        Some(guess::one_of(
                            shortest,
                            longest,
                            "the code that reads these keys",
                        ))
                    }
                    _ => options.span("timeout second", ""),
                };
                let slot = if kind == "total" {
                    Slot::Timeout
                } else {
                    Slot::AttemptTimeout
                };
                span.map(|span| (slot, format!("timeout: {span}")))
            }
        };
        if let Some((slot, text)) = layer
            && settings.layer(slot).is_none()
        {
            settings.add(slot, text, origin);
        }
    }
    if is_standard {
        defaults(settings);
        illegal::standard_handler(policy, system);
        system.allow_keys(&settings.to, policy, &STANDARD_KEYS);
        doubt_shared_breaker(policy, settings, system);
    } else if !policy
        .named("Retry")
        .named("MaxRetryAttempts")
        .peek()
        .is_empty()
    {
        let text = "these are read as options of Polly. If the code passes them to `AddStandardResilienceHandler`, \
                    the calls also have its timeouts and growing pauses: use `preset: dotnet`";
        system.doubt_at(policy, text);
    }
}

/// Adds a doubt if the caller has the same handler for another service.
fn doubt_shared_breaker(policy: &Node, settings: &CallSettings, system: &mut System) {
    let is_shared = |other: &CallSettings| {
        other.from == settings.from && other.to != settings.to && other.layers == settings.layers
    };
    if system.settings.iter().any(is_shared) {
        let text = "the model has a circuit breaker for each callee. If the code adds this handler in \
                    `ConfigureHttpClientDefaults`, all share one, and a failing callee stops the calls to the others";
        system.doubt_at(policy, text);
    }
}

/// The layers of the standard handler that the settings do not mention.
fn defaults(settings: &mut CallSettings) {
    for (slot, text) in [
        (Slot::OuterBulkhead, "bulkhead: {max_concurrent: 1000}"),
        (Slot::Timeout, "timeout: 30s"),
        (Slot::Retry, "retry: {preset: dotnet}"),
        (Slot::Breaker, "circuit_breaker: {preset: dotnet}"),
        (Slot::AttemptTimeout, "timeout: 10s"),
    ] {
        settings.or_default(slot, text, "the standard handler of .NET 10");
    }
}

fn retry(options: &Options<'_>, preset: &str, system: &mut System) -> Option<String> {
    let retries = options.count("maxretry maxretries retrycount count retries attempts");
    // Some count the first attempt.
    let all = options
        .find("maxattempts", "")
        .and_then(|(_, value)| value.integer());
    let attempts = retries.filter(|_| all.is_none()).map(notation::attempts);
    let attempts = attempts.or(all);
    let delay = options.find("delay sleep interval wait backoff", "max type power");
    let delay = delay
        .and_then(|(key, value)| time(key, value))
        .map(duration);
    if attempts.is_none() && delay.is_none() && preset != "dotnet" {
        return None;
    }
    let max = options.find("maxdelay maxbackoff", "");
    let max = max.and_then(|(key, value)| time(key, value)).map(duration);
    let kind = options.find("backofftype backoff strategy", "power");
    let kind = kind.map_or("", |(_, value)| value.str());
    let is = |name: &str, number: &str| kind.eq_ignore_ascii_case(name) || kind == number;
    let first = delay.as_deref().unwrap_or("2s");
    // The standard handler's pauses grow unless it is told otherwise.
    let grows = preset == "dotnet" && kind.is_empty() && (delay.is_some() || max.is_some());
    let has_no_pause = first == "0s" || max.as_deref() == Some("0s");
    let backoff = if has_no_pause {
        Some("0s".to_owned())
    } else if grows || is("exponential", "2") || options.is_on("exponential") {
        Some(notation::exponential(first, None, max.as_deref()))
    } else if is("linear", "1") {
        let keys = FlowMap::new("initial", first).with_some("max", max);
        Some(FlowMap::new("linear", keys).to_string())
    } else if is("constant", "0") {
        Some(first.to_owned())
    } else if let (None, Some((_, power))) = (&delay, options.find("backoffpower", "")) {
        let text = "the meaning of `BackoffPower` depends on the application: it is read as that many seconds to the \
                    power of the attempt";
        system.note_at(power, text);
        let base = power.number().unwrap_or(2.0).clamp(1.0, 100.0);
        Some(notation::exponential(&format!("{base}s"), Some(base), None))
    } else {
        delay
    };
    let jitter = options
        .find("jitter", "")
        .map(|(_, on)| if on.is_true() { "polly" } else { "none" });
    let heeds = options
        .find("retryafter", "")
        .map(|(_, on)| if on.is_true() { "override" } else { "ignore" });
    let keys = FlowMap::new("preset", preset)
        .with_some("attempts", attempts.map(|n| n.clamp(1, 100)))
        .with_some("backoff", backoff)
        .with_some("jitter", jitter)
        .with_some("heed", heeds);
    Some(format!("retry: {keys}"))
}

fn breaker(options: &Options<'_>, preset: &str) -> Option<String> {
    let number = |words| options.find(words, "duration second")?.1.number();

    // A threshold may also be a number of failures.
    let share = |number: f64| if number > 1.0 { number / 100.0 } else { number };
    let ratio = number("ratio rate percent").map(share);
    let ratio = ratio.or(number("threshold").filter(|ratio| ratio.fract() > 0.0));
    let row = match ratio {
        Some(_) => None,
        None => options.count("beforebreak failures exceptions threshold events"),
    };
    let keys = FlowMap::new("preset", preset);
    let keys = match row {
        Some(row) => keys.with("window", FlowMap::new("consecutive", row.max(1))),
        None => {
            let window = options.span("sampling window", "");
            let calls = options.count("throughput minimum");
            keys.with_some("window", window.map(|time| FlowMap::new("time", time)))
                .with_some("failure_rate", ratio.map(notation::percent))
                .with_some("minimum_calls", calls.map(|calls| calls.max(1)))
        }
    };
    let others = "sampling before minimum threshold failure";
    let keys = keys.with_some("open_for", options.span("duration break open", others));
    (keys.len() > 1).then(|| format!("circuit_breaker: {keys}"))
}

fn bulkhead(options: &Options<'_>) -> Option<String> {
    let most = options.count("permit parallel concurren")?.max(1);
    let queue = options.count("queu").unwrap_or(0);
    Some(format!(
        "bulkhead: {{max_concurrent: {most}, queue: {queue}}}"
    ))
}
