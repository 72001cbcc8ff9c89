//! The times of .NET's standard resilience handler must fit each other, or the application does not start
//! (`HttpStandardResilienceOptionsCustomValidator.cs`).

use super::site::Site;
use crate::cure::amount::Amount;
use crate::cure::change::{Id, Lever};
use serde_json::Value;

/// The breaker's window must last at least so many attempt timeouts.
const MIN_ATTEMPTS_PER_WINDOW: f64 = 2.0;

/// Lets a lever that moves a timeout move the times that depend on it, and keeps the breaker's window long enough.
pub(super) fn keep_valid(site: &Site<'_>, lever: &mut Lever) {
    let Some(Handler {
        total,
        attempt,
        window_ms,
    }) = Handler::of(&site.value)
    else {
        return;
    };
    if matches!(&lever.id, Id::Lower(key) if key == "circuit_breaker.window.time") {
        lever.rungs.retain(|edit| {
            (window_ms / edit.reach).round() >= MIN_ATTEMPTS_PER_WINDOW * attempt.ms
        });
    }
    for edit in &mut lever.rungs {
        let Some(new) = Amount::read(&edit.sets[0].value.as_str().into()) else {
            continue;
        };
        let [is_total, is_attempt] =
            [&total, &attempt].map(|timeout| edit.sets[0].path == site.set(&timeout.key, new).path);
        if is_total && new.value() < attempt.ms {
            edit.words[1] += ", and the attempt timeout with it";
            edit.sets.push(site.set(&attempt.key, new));
        }
        if is_attempt && new.value() > total.ms {
            edit.words[1] += ", and the total timeout with it";
            edit.sets.push(site.set(&total.key, new));
        }
        let needed_ms = MIN_ATTEMPTS_PER_WINDOW * new.value();
        if is_attempt && needed_ms > window_ms {
            let window = clock::Duration::from_nanos_f64(needed_ms * 1e6);
            edit.words[1] += &format!(" (.NET then needs a breaker window of {window})");
            edit.sets
                .push(site.set("circuit_breaker.window", format!("{{time: {window}}}")));
        }
    }
}

struct Handler {
    total: Timeout,
    attempt: Timeout,
    window_ms: f64,
}

struct Timeout {
    /// Its path below the policy.
    key: String,
    ms: f64,
}

impl Handler {
    /// `None` unless the policy has the handler's breaker between two timeouts.
    fn of(policy: &Value) -> Option<Self> {
        let layers = policy.as_array()?;
        let breaker = layers
            .iter()
            .position(|layer| layer["circuit_breaker"]["preset"] == "dotnet")?;
        let timeout = |index: usize| {
            let ms = Amount::read(&layers[index]["timeout"])?.value();
            Some(Timeout {
                key: format!("{index}.timeout"),
                ms,
            })
        };
        Some(Self {
            total: (0..breaker).rev().find_map(timeout)?,
            attempt: (breaker..layers.len()).find_map(timeout)?,
            window_ms: Amount::read(&layers[breaker]["circuit_breaker"]["window"]["time"])?.value(),
        })
    }
}
