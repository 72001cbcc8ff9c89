//! Finds settings that contradict each other.

use system::notation::duration;
use system::notation::units::nanos;
use system::{CallSettings, Origin, Slot, Sourced, System};

/// Notes timeouts that end a call before its attempts, and settings of one call that contradict each other.
pub(crate) fn check(system: &mut System) {
    let mut notes = Vec::new();
    for (at, settings) in system.settings.iter().enumerate() {
        for slots in [
            [Slot::Timeout, Slot::Retry, Slot::AttemptTimeout],
            [
                Slot::ProxyTimeout,
                Slot::ProxyRetry,
                Slot::ProxyAttemptTimeout,
            ],
        ] {
            notes.extend(too_long(settings, slots));
        }
        let same = |other: &&CallSettings| {
            !(other.is_exclusive && settings.is_exclusive)
                && (&other.from, &other.to, &other.endpoint)
                    == (&settings.from, &settings.to, &settings.endpoint)
        };
        for earlier in system.settings[..at].iter().filter(same) {
            for (place, layer) in &settings.layers {
                if let Some(known) = earlier.layer(*place)
                    && known.value != layer.value
                    && let Origin::Declared(declared) = &layer.origin
                {
                    let text = format!(
                        "calls to {} already have `{}`, which is kept",
                        settings.to, known.value
                    );
                    notes.push((declared.clone(), text));
                }
            }
        }
    }
    for (about, text) in notes {
        system.note(about, text);
    }
}

/// Attempts and pauses that last longer than the time for all of them.
fn too_long(settings: &CallSettings, [whole, retry, each]: [Slot; 3]) -> Option<(String, String)> {
    let whole = settings.layer(whole)?;
    let whole = time(whole, "timeout: ").or(time(whole, "deadline: "))?;
    let retry = settings.layer(retry)?;
    let attempts: u32 = word(&retry.value, "attempts: ")?.parse().ok()?;
    let each = settings.layer(each);
    let each = each.and_then(|each| time(each, "timeout: ")).unwrap_or(0.0);
    let factor = word(&retry.value, "factor: ").and_then(|text| text.parse().ok());
    let most = time(retry, "max: ").unwrap_or(f64::INFINITY);
    let mut pause = time(retry, "initial: ")
        .or(time(retry, "backoff: "))
        .unwrap_or(0.0);
    let mut sum = each;
    for _ in 1..attempts {
        sum += pause + each;
        let grows = retry.value.contains("exponential");
        pause = if grows {
            (pause * factor.unwrap_or(2.0)).min(most)
        } else {
            pause
        };
    }
    let Origin::Declared(place) = &retry.origin else {
        return None;
    };
    let text = format!(
        "{attempts} attempts may last {} with back-off, but the overall timeout is {}: the last ones are cut off",
        duration(sum),
        duration(whole)
    );
    (sum > whole).then(|| (place.clone(), text))
}

/// The nanoseconds of the duration behind a key, if that has a unit.
fn time(layer: &Sourced<String>, key: &str) -> Option<f64> {
    nanos(word(&layer.value, key)?, f64::NAN).filter(|nanos| nanos.is_finite())
}

/// The word that follows a key.
fn word<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    text.split_once(key)?.1.split([',', '}', ' ']).next()
}
