//! Sections with policies: options of the standard handler, or an application's own, whose names tell what they mean and
//! in which unit: `Retry: {Delay: '00:00:02'}`, `RetryDelayInSeconds: 2`.

use super::super::tree::Node;
use super::super::units;
use crate::distribution::{digits, duration};
use crate::settings::{Place, Settings};
use crate::system::{Origin, System};

/// The kinds of policies, with words in the names of their settings.
const KINDS: [(&str, &[&str]); 5] = [
    ("retry", &["retry", "retries"]),
    (
        "breaker",
        &["breaker", "circuit", "durationofbreak", "beforebreak"],
    ),
    (
        "bulkhead",
        &["bulkhead", "ratelimiter", "concurrencylimiter"],
    ),
    (
        "total",
        &["totalrequesttimeout", "totaltimeout", "overalltimeout"],
    ),
    ("timeout", &["timeout"]),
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
    found("retry") || found("breaker")
}

/// The kind of policy to which a setting with this name belongs.
fn kind_of(key: &str) -> Option<&'static str> {
    let key = key.to_ascii_lowercase();
    let kinds = KINDS.iter();
    let mut kinds = kinds.filter(|(_, words)| words.iter().any(|word| key.contains(word)));
    kinds.next().map(|(kind, _)| *kind)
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
        for (key, value) in value.entries() {
            options.entries.push((key.to_ascii_lowercase(), value));
        }
    }
    found
}

impl<'a> Options<'a> {
    fn is_set(&self) -> bool {
        let is_set = |(_, value): &(String, &Node)| {
            value.text().is_some_and(|text| {
                super::super::units::nanos(text.trim_start_matches('-'), 1e9).is_some()
            })
        };
        self.entries.iter().any(is_set)
    }

    /// The first setting whose name has one of these words, and none of the others.
    fn find(&self, words: &[&str], without: &[&str]) -> Option<(&str, &'a Node)> {
        let has = |key: &str, words: &[&str]| words.iter().any(|word| key.contains(word));
        let mut found = words.iter().filter_map(|word| {
            let mut entries = self.entries.iter();
            entries.find(|(key, _)| key.contains(word) && !has(key, without))
        });
        found.next().map(|(key, value)| (&**key, *value))
    }

    fn span(&self, words: &[&str], without: &[&str]) -> Option<String> {
        let (key, value) = self.find(words, without)?;
        let nanos = time(key, value)?;
        Some(duration(nanos)).filter(|span| span != "0s")
    }

    fn count(&self, words: &[&str]) -> Option<u32> {
        const TIMES: [&str; 7] = [
            "delay", "interval", "duration", "second", "millis", "timeout", "wait",
        ];
        self.find(words, &TIMES)?.1.whole()
    }
}

/// Nanoseconds of a time whose unit may be in its name. A bare number is one of seconds or, from a thousand on, of
/// milliseconds.
fn time(key: &str, value: &Node) -> Option<f64> {
    const UNITS: [(&str, f64); 5] = [
        ("ms", 1e6),
        ("milliseconds", 1e6),
        ("millis", 1e6),
        ("minutes", 60e9),
        ("seconds", 1e9),
    ];
    let unit = UNITS.iter().find(|(unit, _)| key.ends_with(unit));
    let bare = match (unit, value.number()) {
        (Some((_, unit)), _) => *unit,
        (None, Some(number)) if number >= 1000.0 => 1e6,
        _ => 1e9,
    };
    value.parsed(|text| super::super::units::nanos(text, bare))
}

/// The first time in a section whose name has one of these words.
pub(super) fn span<'a>(section: &'a Node, words: &[&str]) -> Option<(String, &'a Node)> {
    section.entries().iter().find_map(|(key, value)| {
        let key = key.to_ascii_lowercase();
        let nanos = words
            .iter()
            .any(|word| key.contains(word))
            .then(|| time(&key, value));
        let nanos = nanos.flatten().filter(|nanos| *nanos > 0.0)?;
        Some((duration(nanos), value))
    })
}

/// Adds the policies of a section.
pub(super) fn add_layers(policy: &Node, settings: &mut Settings, system: &mut System) {
    let is_standard = ["TotalRequestTimeout", "AttemptTimeout"]
        .iter()
        .any(|key| !policy.get(key).entries().is_empty());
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
        let layer = match kind {
            "retry" => (retry(&options, preset, system)).map(|text| (Place::Retry, text)),
            "breaker" => breaker(&options, preset).map(|text| (Place::Breaker, text)),
            "bulkhead" => bulkhead(&options).map(|text| (Place::Bulkhead, text)),
            kind => {
                let span = options.span(&["timeout", "second"], &[]);
                let place = if kind == "total" {
                    Place::Timeout
                } else {
                    Place::AttemptTimeout
                };
                span.map(|span| (place, format!("timeout: {span}")))
            }
        };
        if let Some((place, text)) = layer
            && settings.layer(place).is_none()
        {
            settings.add(place, text, options.node.origin());
        }
    }
    if is_standard {
        defaults(settings);
    }
}

/// The layers of the standard handler that the settings do not mention.
fn defaults(settings: &mut Settings) {
    for (place, text) in [
        (Place::Timeout, "timeout: 30s"),
        (Place::Retry, "retry: {preset: dotnet}"),
        (Place::Breaker, "circuit_breaker: {preset: dotnet}"),
        (Place::AttemptTimeout, "timeout: 10s"),
    ] {
        if settings.layer(place).is_none() {
            let origin = Origin::assumed("the standard handler's default");
            settings.add(place, text.into(), origin);
        }
    }
}

fn retry(options: &Options<'_>, preset: &str, system: &mut System) -> Option<String> {
    let retries = options.count(&[
        "maxretry",
        "maxretries",
        "retrycount",
        "count",
        "retries",
        "attempts",
    ]);
    // Some count the first attempt.
    let all = options
        .find(&["maxattempts"], &[])
        .and_then(|(_, value)| value.whole());
    let attempts = retries
        .filter(|_| all.is_none())
        .map(|retries| retries.min(99) + 1);
    let attempts = attempts.or(all);
    let delay = options.span(
        &["delay", "sleep", "interval", "wait", "backoff"],
        &["max", "type", "power"],
    );
    if attempts.is_none() && delay.is_none() {
        return None;
    }
    let mut text = format!("retry: {{preset: {preset}");
    if let Some(attempts) = attempts {
        text += &format!(", attempts: {}", attempts.clamp(1, 100));
    }
    let longest = options.find(&["maxdelay", "maxbackoff"], &[]);
    let longest = longest
        .and_then(|(key, value)| time(key, value))
        .map(duration);
    let kind = options.find(&["backofftype", "backoff", "strategy"], &["power"]);
    let kind = kind.and_then(|(_, value)| value.text());
    let is_exponential = kind.is_some_and(|kind| kind.eq_ignore_ascii_case("exponential"))
        || options
            .find(&["exponential"], &[])
            .is_some_and(|(_, value)| value.is_true());
    match (is_exponential, delay) {
        (true, delay) => {
            let first = delay.unwrap_or_else(|| "2s".into());
            text += ", ";
            text += &units::exponential(&first, "", longest.as_deref());
        }
        (false, Some(delay)) => text += &format!(", backoff: {delay}"),
        (false, None) => {
            if let Some((_, power)) = options.find(&["backoffpower"], &[]) {
                let seconds = power.number().unwrap_or(2.0).clamp(1.0, 100.0);
                text += &format!(
                    ", backoff: {{exponential: {{initial: {seconds}s, factor: {seconds}}}}}"
                );
                system.note_at(power,
                    "the meaning of `BackoffPower` depends on the application: it is read as that many seconds to the \
                     power of the attempt",
                );
            }
        }
    }
    if options
        .find(&["jitter"], &[])
        .is_some_and(|(_, value)| value.is_true())
    {
        text += ", jitter: polly";
    }
    Some(text + "}")
}

fn breaker(options: &Options<'_>, preset: &str) -> Option<String> {
    let number = |words: &[&str]| options.find(words, &["duration", "second"])?.1.number();
    let mut keys = String::new();
    let ratio = number(&["ratio", "threshold", "rate"]).filter(|ratio| ratio.fract() > 0.0);
    let row = match ratio {
        Some(_) => None,
        None => options.count(&[
            "beforebreak",
            "failures",
            "exceptions",
            "threshold",
            "events",
        ]),
    };
    if let Some(row) = row {
        keys += &format!(", window: {{consecutive: {}}}", row.max(1));
    } else {
        if let Some(time) = options.span(&["sampling", "window"], &[]) {
            keys += &format!(", window: {{time: {time}}}");
        }
        if let Some(ratio) = ratio {
            keys += &format!(", failure_rate: {}%", digits(ratio.clamp(0.0, 1.0) * 100.0));
        }
        if let Some(calls) = options.count(&["throughput", "minimum"]) {
            keys += &format!(", minimum_calls: {}", calls.max(1));
        }
    }
    if let Some(open) = options.span(
        &["duration", "break", "open"],
        &["sampling", "before", "minimum", "threshold", "failure"],
    ) {
        keys += &format!(", open_for: {open}");
    }
    (!keys.is_empty()).then(|| format!("circuit_breaker: {{preset: {preset}{keys}}}"))
}

fn bulkhead(options: &Options<'_>) -> Option<String> {
    let most = options.count(&["permit", "parallel", "concurren"])?.max(1);
    let queue = options.count(&["queu"]).unwrap_or(0);
    Some(format!(
        "bulkhead: {{max_concurrent: {most}, queue: {queue}}}"
    ))
}
