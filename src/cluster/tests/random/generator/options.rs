//! Adds the keys of `options.yaml` to a model, wherever the language allows them.

use super::Generator;
use super::stretch::stretched;
use crate::random::check::read_or_report;
use crate::random::schema::{Record, records};
use crate::random::templates::{applies, filled};
use crate::random::tree::{flow, names, parse, patch, text_of};
use serde_json::Value;
use std::sync::LazyLock;

static OPTIONS: LazyLock<Value> = LazyLock::new(|| parse(include_str!("options.yaml")));

/// A kind of record gets one more try for this many templates, so that each template is about as frequent.
const TEMPLATES_PER_TRY: usize = 4;

/// A patch, and the position of its record.
struct Addition {
    record: usize,
    changes: Value,
}

impl Generator<'_> {
    pub(super) fn with_options(&mut self) -> String {
        let model = parse(&self.text);
        let records = records(&model);
        let mut additions = Vec::new();
        for (kind, templates) in OPTIONS.as_object().unwrap() {
            let templates = templates.as_array().unwrap();
            let is_named = |at: &usize| kind.split(' ').any(|name| name == records[*at].name);
            let places = Vec::from_iter((0..records.len()).filter(is_named));
            for _ in 0..=templates.len() / TEMPLATES_PER_TRY {
                if !places.is_empty() && self.choices.chance(3) {
                    let template = &templates[self.choices.below(templates.len())];
                    additions.extend(self.addition(template, &model, &records, &places));
                }
            }
        }
        // Inner records come first, because a patch may replace them.
        additions.sort_by_key(|it| it.record);
        accepted(&model, &records, additions)
    }

    fn addition(
        &mut self,
        template: &Value,
        model: &Value,
        records: &[Record<'_>],
        places: &[usize],
    ) -> Option<Addition> {
        let first = self.choices.below(places.len());
        let mut places = places[first..].iter().chain(&places[..first]);
        let record = *places.find(|at| applies(template, &records[**at]))?;
        let draw = &mut |count| self.choices.below(count);
        let mut changes = filled(template, model, &records[record], draw)?;
        if self.is_stretched {
            changes = parse(&stretched(&flow(&changes)));
        }
        Some(Addition { record, changes })
    }
}

/// The model with the additions that do not contradict it or each other. The reader knows these rules, so the addition
/// that is closest to each of its errors is left out.
fn accepted(model: &Value, records: &[Record<'_>], mut additions: Vec<Addition>) -> String {
    loop {
        let mut changed = model.clone();
        for Addition { record, changes } in &additions {
            if let Some(target) = changed.pointer_mut(&records[*record].pointer) {
                patch(target, changes);
            }
        }
        let text = text_of(&changed);
        if additions.is_empty() {
            return text;
        }
        let Err(report) = read_or_report(&text) else {
            return text;
        };
        let closest = report.diagnostics().iter().filter_map(|error| {
            let all = additions.iter().enumerate();
            let closest = all.max_by_key(|(_, it)| it.closeness(&records[it.record], error.key()));
            Some(closest?.0)
        });
        let mut closest = Vec::from_iter(closest);
        closest.sort_unstable();
        closest.dedup();
        for at in closest.into_iter().rev() {
            additions.remove(at);
        }
    }
}

impl Addition {
    /// How many steps the path of one of its keys has in common with that of an error.
    fn closeness(&self, record: &Record<'_>, error: &str) -> usize {
        let common = |key: String| {
            let own = record.pointer.split('/').skip(1);
            let own = own.chain([key.trim_end_matches('+')]);
            let steps = error.split(['.', '[', ']']).filter(|it| !it.is_empty());
            own.zip(steps)
                .take_while(|(one, other)| one == other)
                .count()
        };
        names(&self.changes)
            .into_iter()
            .map(common)
            .max()
            .unwrap_or(0)
    }
}
