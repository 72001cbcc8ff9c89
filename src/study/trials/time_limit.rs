//! Ends a search after some time, in a way that can be repeated.
//!
//! A search takes one *step* after the other: some runs at the same time. The step in which the time runs out counts as
//! not begun. So the answer depends only on the number of steps, and neither on the machine nor on its threads.

use model::{Dimension, parse_quantity};
use std::str::FromStr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

/// How long a search may take: `30s`, or `57steps`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum TimeLimit {
    /// By the clock.
    Seconds(f64),
    /// As an answer has recorded it.
    Steps(u64),
}

impl FromStr for TimeLimit {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match (
            text.strip_suffix("steps").map(|it| it.trim().parse()),
            parse_quantity(text),
        ) {
            (Some(Ok(steps)), _) => Ok(Self::Steps(steps)),
            (_, Some((Dimension::Duration, ms))) if ms > 0.0 => Ok(Self::Seconds(ms / 1e3)),
            _ => Err(format!(
                "expected a time above 0, such as `30s`, or a number of steps, such as `57steps`; found `{text}`"
            )),
        }
    }
}

/// The steps of a search with a limit.
pub(super) struct Steps {
    /// Its seconds are a reading of the clock.
    end: TimeLimit,
    done: AtomicU64,
    is_in_step: AtomicBool,
    is_over: AtomicBool,
}

impl Steps {
    /// `None` if the limit needs a clock, and there is no time `now`.
    pub(super) fn new(limit: TimeLimit, now: Option<f64>) -> Option<Self> {
        Some(Self {
            end: match limit {
                TimeLimit::Seconds(seconds) => TimeLimit::Seconds(now? + seconds),
                steps => steps,
            },
            done: 0.into(),
            is_in_step: false.into(),
            is_over: false.into(),
        })
    }

    /// Whether this begins a step; otherwise it is work within one.
    pub(super) fn begin(&self) -> bool {
        !self.is_in_step.swap(true, Relaxed)
    }

    /// Whether the step counts.
    pub(super) fn end(&self) -> bool {
        self.is_in_step.store(false, Relaxed);
        let counts = self.taken().is_none();
        self.done.fetch_add(counts.into(), Relaxed);
        counts
    }

    /// Looks at the limit, but only within a step.
    pub(super) fn check(&self, now: Option<f64>) {
        let is_reached = match self.end {
            TimeLimit::Seconds(end) => now >= Some(end),
            TimeLimit::Steps(end) => self.done.load(Relaxed) >= end,
        };
        self.is_over
            .fetch_or(is_reached && self.is_in_step.load(Relaxed), Relaxed);
    }

    /// The number of steps that count, once the limit is reached.
    pub(super) fn taken(&self) -> Option<u64> {
        self.is_over.load(Relaxed).then(|| self.done.load(Relaxed))
    }
}
