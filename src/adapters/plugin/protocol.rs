//! The words of the protocol. A reader's error is what the plugin should have written.

use clock::{Duration, Instant};
use policy::BreakerState;
use policy::custom::{Admit, Request, Setting, Settings};
use std::fmt::Write;

/// What a plugin says of an object when it makes it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Traits {
    /// Whether it needs seeds. One that does not leaves the random numbers of the other layers as they are.
    pub(super) is_random: bool,
    pub(super) is_balancer: bool,
    /// Only for a circuit breaker.
    pub(super) state: Option<BreakerState>,
}

/// A response, and the state of the breaker after it.
pub(super) type WithState<T> = Result<(T, Option<BreakerState>), &'static str>;

/// ` KEY=VALUE` for each setting. A list or a map appears only as its values, unless it is empty.
pub(super) fn settings(settings: &Settings) -> String {
    let mut text = String::new();
    for (key, setting) in &settings.0 {
        let value = match (setting, settings.within(key)) {
            (_, Some(inner)) if inner.0.is_empty() => String::new(),
            (_, Some(_)) => continue,
            (Setting::Flag(flag), _) => flag.to_string(),
            (Setting::Number(number), _) => number.to_string(),
            (Setting::Duration(duration), _) => format!("{}ns", duration.as_nanos()),
            (Setting::Text(text), _) => percent_encoded(text),
        };
        let _ = write!(text, " {}={value}", percent_encoded(key));
    }
    text
}

fn percent_encoded(text: &str) -> String {
    let encoded = |byte: u8| match byte {
        _ if byte.is_ascii_graphic() && !b"%=+".contains(&byte) => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(encoded).collect()
}

/// ` ENDPOINT KEY PRIORITY DEADLINE REQUEST START QUEUED AGE`, which version 2 adds to `admit`.
pub(super) fn request(request: &Request<'_>) -> String {
    let mut text = format!(" {}", request.endpoint.map_or("-".into(), percent_encoded));
    let numbers = [
        request.key,
        Some(request.priority.into()),
        request.deadline.map(Instant::as_nanos),
        request.user_request,
        request.user_started.map(Instant::as_nanos),
        request.queue_length.map(u64::from),
        request.queue_age.map(Duration::as_nanos),
    ];
    for number in numbers {
        let _ = match number {
            Some(number) => write!(text, " {number}"),
            None => write!(text, " -"),
        };
    }
    text
}

/// The version of the protocol, and that of the plugin.
pub(super) fn version(line: &str) -> Result<(u8, String), &'static str> {
    match line
        .strip_prefix("stormglass-plugin ")
        .and_then(|rest| rest.split_once(' '))
    {
        Some(("1", version)) => Ok((1, version.to_owned())),
        Some(("2", version)) => Ok((2, version.to_owned())),
        Some(_) => Err("version 1 or 2 of the protocol, the only ones that this stormglass speaks"),
        None => Err(
            "`stormglass-plugin 1 VERSION`, or the same with 2; anything else belongs on standard error",
        ),
    }
}

/// The response to `new`. The inner error is why the plugin refuses the settings.
pub(super) fn made(line: &str) -> Result<Result<Traits, String>, &'static str> {
    const EXPECTED: &str = "`ok`, `ok random`, `ok balancer` or `error REASON`";
    if let Some(why) = line.strip_prefix("error ") {
        return Ok(Err(why.to_owned()));
    }
    let (words, state) = split_state(line);
    if !matches!(words, "ok" | "ok random" | "ok balancer") {
        return Err(EXPECTED);
    }
    Ok(Ok(Traits {
        is_random: words == "ok random",
        is_balancer: words == "ok balancer",
        state,
    }))
}

/// The response to `admit`.
pub(super) fn admitted(line: &str) -> WithState<Admit> {
    const EXPECTED: &str = "`pass`, `reject` or `wait NANOSECONDS`";
    Ok(match split_state(line) {
        ("pass", state) => (Admit::Pass, state),
        ("reject", state) => (Admit::Refuse, state),
        (other, state) => (
            Admit::Wait(time_after("wait ", other).ok_or(EXPECTED)?),
            state,
        ),
    })
}

/// The response to `end`: the pause before a retry, if there is one.
pub(super) fn ended(line: &str) -> WithState<Option<Duration>> {
    const EXPECTED: &str = "`done` or `retry NANOSECONDS`";
    Ok(match split_state(line) {
        ("done", state) => (None, state),
        (other, state) => (Some(time_after("retry ", other).ok_or(EXPECTED)?), state),
    })
}

fn time_after(word: &str, text: &str) -> Option<Duration> {
    text.strip_prefix(word)?
        .parse()
        .ok()
        .map(Duration::from_nanos)
}

fn split_state(line: &str) -> (&str, Option<BreakerState>) {
    match line.rsplit_once(' ') {
        Some((rest, "closed")) => (rest, Some(BreakerState::Closed)),
        Some((rest, "open")) => (rest, Some(BreakerState::Open)),
        Some((rest, "half_open")) => (rest, Some(BreakerState::HalfOpen)),
        _ => (line, None),
    }
}
