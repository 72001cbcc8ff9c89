//! Reads settings for the adapters, and refuses those that a crate does not have.
//!
//! An adapter cannot see whether a setting was written or is the default, so it refuses only values that differ from the
//! default. The first name in backquotes of a message is that of the setting; the model reader uses it to find the line.

use policy::config::{BreakerConfig, CustomConfig, RateLimitConfig, RetryConfig, Role};
use policy::custom::{Setting, Settings};

/// `Err` with this message if the condition holds.
pub(crate) fn refuse_if(condition: bool, why: &str) -> Result<(), String> {
    if condition {
        Err(why.to_owned())
    } else {
        Ok(())
    }
}

#[cfg_attr(not(feature = "governor"), allow(dead_code))]
pub(crate) fn rate_limit(config: &CustomConfig) -> Result<&RateLimitConfig, String> {
    match &config.role {
        Role::RateLimit(limit) => Ok(limit),
        _ => Err("it is a rate limiter, for a `rate_limit` layer".to_owned()),
    }
}

#[cfg_attr(not(feature = "failsafe"), allow(dead_code))]
pub(crate) fn breaker(config: &CustomConfig) -> Result<&BreakerConfig, String> {
    match &config.role {
        Role::CircuitBreaker(breaker) => {
            refuse_if(
                breaker.failure_on.splits_rejected(),
                "`failure_on`: it cannot distinguish the caller's refusals from the callee's",
            )?;
            Ok(breaker)
        }
        _ => Err("it is a circuit breaker, for a `circuit_breaker` layer".to_owned()),
    }
}

/// The settings of a retry, without those that only our own retry has.
#[cfg_attr(
    not(any(feature = "aws", feature = "backon", feature = "tower")),
    allow(dead_code)
)]
pub(crate) fn retry(config: &CustomConfig) -> Result<&RetryConfig, String> {
    let Role::Retry(retry) = &config.role else {
        return Err("it is a retry, for a `retry` layer".to_owned());
    };
    let usual = RetryConfig::default();
    refuse_if(
        retry.heed != usual.heed,
        "`heed`: it does not get the server's retry delay",
    )?;
    refuse_if(
        retry.pause_when_exhausted,
        "`pause_when_exhausted`: it ends a call at once when the budget refuses",
    )?;
    refuse_if(
        retry.adaptive.is_some(),
        "`adaptive`: it has no rate of attempts",
    )?;
    refuse_if(
        retry.retry_on.splits_rejected(),
        "`retry_on`: it cannot distinguish the caller's refusals from the callee's",
    )?;
    Ok(retry)
}

/// The flag of this name; `false` if it is missing.
#[cfg_attr(not(feature = "backon"), allow(dead_code))]
pub(crate) fn flag(settings: &Settings, name: &str) -> Result<bool, String> {
    match settings.get(name) {
        None => Ok(false),
        Some(Setting::Flag(flag)) => Ok(*flag),
        Some(_) => Err(format!("`{name}` is `true` or `false`")),
    }
}

/// The value of this name, which must be one of `words`; the first one if it is missing.
#[cfg_attr(not(any(feature = "failsafe", feature = "tower")), allow(dead_code))]
pub(crate) fn word<'a>(
    settings: &Settings,
    name: &str,
    words: &[&'a str],
) -> Result<&'a str, String> {
    let found = match settings.get(name) {
        None => return Ok(words[0]),
        Some(Setting::Text(text)) => words.iter().find(|word| *word == text),
        Some(_) => None,
    };
    found
        .copied()
        .ok_or_else(|| format!("`{name}` is one of `{}`", words.join("`, `")))
}
