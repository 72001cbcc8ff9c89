//! Collects the warnings of all rules, each with its place.

use super::relations::Conflict;
use super::rules::{OF_LOAD, Rule};
use crate::syntax::report::Diagnostic;
use crate::syntax::sources::Sources;
use miette::Severity;
use sorted::Order;

/// The warnings found so far.
pub(super) struct Warnings<'s> {
    pub(super) sources: &'s Sources,
    /// Whether a service has `refuse`. The rates of requests ignore that.
    pub(super) has_refusals: bool,
    found: Vec<Diagnostic>,
}

impl<'s> Warnings<'s> {
    pub(super) fn new(sources: &'s Sources) -> Self {
        Self {
            sources,
            has_refusals: false,
            found: Vec::new(),
        }
    }

    /// Warns about a path. `help` is for this case; without it the rule's own is used.
    pub(super) fn warn(
        &mut self,
        rule: &Rule,
        path: &str,
        message: impl Into<String>,
        help: impl Into<Option<String>>,
    ) {
        if !self.is_full() {
            let help = help.into().unwrap_or_else(|| rule.fix.to_owned());
            let mut message = message.into();
            if self.has_refusals && OF_LOAD.contains(rule) {
                message.insert_str(0, "if `refuse` lets all requests in: ");
            }
            let warning = self
                .sources
                .warning(&self.written(path), message, Some(help));
            self.found.push(warning);
        }
    }

    pub(super) fn conflict(&mut self, conflict: Conflict) {
        if !self.is_full() {
            let severity = if conflict.is_advisory() {
                Severity::Advice
            } else {
                Severity::Warning
            };
            let warning =
                self.sources
                    .warning(&conflict.path, conflict.message, Some(conflict.help));
            self.found.push(Diagnostic {
                severity,
                ..warning
            });
        }
    }

    /// A path as the file has it: all branches of a `parallel` with `times` are its `steps`.
    fn written(&self, path: &str) -> String {
        let mut written = String::new();
        for key in path.split('.') {
            let is_branch = written.ends_with(".parallel.")
                && self.sources.value(&format!("{written}times")).is_some();
            written += if is_branch { "steps" } else { key };
            written.push('.');
        }
        written.pop();
        written
    }

    /// Whether there are so many warnings that more are of no use.
    pub(super) fn is_full(&self) -> bool {
        self.found.len() >= 100
    }

    /// In the order of the file, the sets after it; each warning once, even if the place is used often.
    pub(super) fn sorted(mut self) -> Vec<Diagnostic> {
        self.found.order_by_key(|warning| {
            let place = &warning.location;
            (place.file == "--set", place.line, place.column)
        });
        (self.found).dedup_by(|a, b| a.location == b.location && a.message == b.message);
        self.found
    }
}
