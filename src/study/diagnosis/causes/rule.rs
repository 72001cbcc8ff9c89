//! All that is said about one mechanism.

use super::case::Case;
use super::rows::Rows;
use crate::content::explanation::RootKind;
use record::edge;
use record::mechanism::Mechanism;

/// A clause without a measured figure; `None` if the evidence does not show what it says.
pub(super) type Clause = fn(&Case<'_>) -> Option<String>;

/// In its texts, `{at}` is the place. Of a call, `{caller}`, `{target}` and `{service}` are the parts.
#[derive(Clone, Copy)]
pub struct Rule {
    pub mechanism: Mechanism,
    /// Under which kind of root an explanation counts it.
    pub(crate) kind: RootKind,
    /// What it does at its place.
    pub(super) clause: &'static str,
    /// Its name in charts.
    pub(super) label: &'static str,
    /// The time that is spent on it, as a noun.
    pub(super) time: &'static str,
    /// The keys of a service that set it.
    pub(super) keys: &'static [&'static str],
    /// What the evidence of an incident shows about it; `None` if that is no more than the clause.
    pub(super) tell: Clause,
    /// What may go with it, the most important first.
    pub(super) besides: &'static [Clause],
    /// The columns that show it at its place, the most telling first.
    pub(super) rows: Rows,
}

impl Rule {
    pub(super) const fn new(mechanism: Mechanism, kind: RootKind, clause: &'static str) -> Self {
        Self {
            mechanism,
            kind,
            clause,
            label: clause,
            time: clause,
            keys: &[],
            tell: |_| None,
            besides: &[],
            rows: &[],
        }
    }

    pub(super) const fn label(self, label: &'static str) -> Self {
        Self { label, ..self }
    }

    pub(super) const fn time(self, time: &'static str) -> Self {
        Self { time, ..self }
    }

    pub(super) const fn keys(self, keys: &'static [&'static str]) -> Self {
        Self { keys, ..self }
    }

    pub(super) const fn told(self, tell: Clause) -> Self {
        Self { tell, ..self }
    }

    pub(super) const fn besides(self, besides: &'static [Clause]) -> Self {
        Self { besides, ..self }
    }

    pub(super) const fn rows(self, rows: Rows) -> Self {
        Self { rows, ..self }
    }
}

/// A text of a rule at a place, with each name between two `quote`s.
pub(super) fn filled(text: &str, at: &str, quote: &str) -> String {
    let mut words = String::new();
    for (number, part) in text.split(['{', '}']).enumerate() {
        let name = match part {
            _ if number % 2 == 0 => {
                words += part;
                continue;
            }
            "caller" => edge::caller(at),
            "target" => edge::target(at),
            "service" => edge::callee(at),
            _ => at,
        };
        words.extend([quote, name, quote]);
    }
    words
}
