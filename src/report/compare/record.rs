//! The parts of a decision record that do not depend on its table: the system, the settings and scenarios in words, and the method.

use super::over_time::OverTime;
use super::page::{figures, verdicts};
use crate::media::document::{Document, Media, Table};
use crate::media::html::topology;
use crate::units::{listed, only_if, plural, required, seconds};
use crate::words::slo::label_of;
use itertools::{Itertools, chain};
use study::compare::Comparison;
use study::record::{LinkKind, Node, NodeKind, Topology};
use study::{DecisionContext, Described};

/// A diagram with more boxes cannot be read.
const MAX_BOXES: usize = 80;

/// The system with its SLOs, and then the settings and the scenarios. Results of older versions have only the SLOs.
pub(super) fn subject(first: &Comparison, context: Option<&DecisionContext>, doc: &mut Document) {
    doc.section("system", "System");
    if let Some(context) = context {
        diagram(&context.topology, doc);
        doc.say(&context.load.join(" "));
    }
    let slos = (first.settings[0].objectives.iter()).flat_map(|all| &all.objectives);
    let slos = slos
        .map(|slo| &slo.objective)
        .filter(|slo| slo.harm().is_none());
    let slos = slos.map(|slo| format!("{} {}", label_of(slo), required(slo)));
    doc.say(
        &listed(slos, usize::MAX, "; ").map_or("It has no SLOs.".to_owned(), |all| {
            format!("Its SLOs: {all}.")
        }),
    );
    let Some(context) = context else {
        return;
    };
    doc.section("settings", "Settings and scenarios");
    context.added.iter().for_each(|text| doc.say(text));
    for (kind, all) in [
        ("setting", &context.settings),
        ("scenario", &context.scenarios),
    ] {
        let keys = |own: &Described| own.keys.iter().map(|key| format!("`{key}`")).join(", ");
        let table = Table::of(all)
            .column(kind, |own| &*own.name)
            .column("in words", |own| &*own.words);
        if all.iter().all(|own| own.keys.is_empty()) {
            table
        } else {
            table.column("keys", keys)
        }
        .write(doc);
    }
}

fn diagram(of: &Topology, doc: &mut Document) {
    if of.nodes.len() > MAX_BOXES {
        let services = of
            .nodes
            .iter()
            .filter(|node| node.kind == NodeKind::Service);
        return doc.say(&format!(
            "It has {}, which are too many for a diagram.",
            plural(services.count() as u64, "service")
        ));
    }
    let (boxes, edges) = topology::unmeasured(of, size);
    doc.embed(topology::without_legend("", &boxes, &edges));
    let nodes = of.nodes.iter().enumerate().map(|(at, node)| {
        let [open, close] = match node.kind {
            NodeKind::Workload => ["([", "])"],
            NodeKind::Service => ["[", "]"],
            NodeKind::Queue => ["[[", "]]"],
            NodeKind::Store => ["[(", ")]"],
        };
        let count = only_if(
            node.kind == NodeKind::Service && node.count > 1,
            format!(" ×{}", node.count),
        );
        format!("  n{at}{open}\"{}{count}\"{close}", as_mermaid(&node.name))
    });
    let links = of.links.iter().map(|link| {
        let waits = matches!(link.kind, LinkKind::Call | LinkKind::Transaction);
        format!(
            "  n{} {} n{}",
            link.from,
            if waits { "-->" } else { "-.->" },
            link.to
        )
    });
    doc.mermaid(chain!(["flowchart LR".to_owned()], nodes, links.dedup()).join("\n"));
}

fn size(node: &Node) -> String {
    only_if(
        node.kind == NodeKind::Service,
        plural(node.count.into(), "instance"),
    )
}

/// A name with its signs as entities.
fn as_mermaid(name: &str) -> String {
    String::from_iter(name.chars().map(|letter| match letter {
        _ if letter.is_alphanumeric() || "-_. ".contains(letter) => letter.to_string(),
        _ => format!("#{};", u32::from(letter)),
    }))
}

/// A chart for each scenario that has one. Markdown has its most telling panel as text.
pub(super) fn over_time(charts: &[OverTime<'_>], doc: &mut Document) {
    if !charts.is_empty() {
        doc.section("time", "Over time");
    }
    for chart in charts {
        doc.pictures([chart.picture()]);
        doc.only(Media::MARKDOWN, |doc| chart.write_lines(doc));
    }
}

/// How the comparisons of all rows were run, and how to repeat them.
pub(super) fn method(rows: &[&Comparison], context: Option<&DecisionContext>, doc: &mut Document) {
    fn range<T: PartialOrd + Copy>(
        all: impl Iterator<Item = T>,
        text: impl Fn(T) -> String,
    ) -> String {
        let ends = all.minmax().into_option().into_iter();
        ends.flat_map(|(low, high)| [low, high])
            .dedup()
            .map(text)
            .join(" to ")
    }
    let settings = || rows.iter().flat_map(|row| &row.settings);
    let warmup = range(settings().map(|own| own.warmup_s), seconds);
    doc.section("method", "Method");
    doc.say(&format!(
        "Each setting was simulated {} times{}, with the same arrivals and service times as the others, and with seed {}. A run lasts {}{}. \
         Differences count if they hold with 95 % confidence.",
        range(rows.iter().map(|row| row.replications), |count| count.to_string()),
        only_if(rows.len() > 1, " in each scenario"),
        rows[0].seed,
        range(settings().map(|own| own.simulated_s), seconds),
        only_if(settings().any(|own| own.warmup_s > 0.0), format!(", of which the first {warmup} are not measured")),
    ));
    if let Some(command) = context.and_then(|context| context.command.as_ref()) {
        doc.command(command);
    }
}

/// Each setting against the first, in each of these scenarios. HTML folds them.
pub(super) fn pairs(rows: &[(Option<&str>, &Comparison)], doc: &mut Document) {
    doc.section("pairs", "Pairs");
    doc.fold_under("All differences, with their intervals");
    for (scenario, row) in rows {
        if scenario.is_none() {
            doc.pictures([super::chart::picture(row)]);
        }
        for setting in &row.settings[1..] {
            let scenario = scenario.map(|name| format!("{name}: ")).unwrap_or_default();
            doc.heading(&format!(
                "{scenario}{} against {}",
                setting.name, row.settings[0].name
            ));
            if scenario.is_empty() {
                verdicts(row, setting, None, doc);
            }
            doc.gap();
            figures(row, setting).write(doc);
        }
    }
}
