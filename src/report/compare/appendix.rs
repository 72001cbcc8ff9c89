//! What follows the page of a decision record: further rows and charts, the scenarios, the method, the system and all pairs.

use super::decision::Answered;
use super::page;
use itertools::{Itertools, chain};
use media::document::{Document, Media, Table};
use media::html::topology;
use media::units::{joined, listed, only_if, plural, required, seconds};
use media::words::slo::label_of;
use study::compare::Comparison;
use study::record::{LinkKind, Node, NodeKind, Topology};

/// A diagram with more boxes cannot be read.
const MAX_BOXES: usize = 80;

/// The appendix of the decision with this number. Its headings begin with the `prefix`.
pub(super) fn write(decision: &Answered, (number, prefix): (usize, &str), doc: &mut Document) {
    let [_, rest] = decision.rows();
    if !rest.is_empty() {
        doc.heading(&format!("{prefix}Further rows"));
        rest.write(&format!("further-{number}"), doc);
    }
    let table = Table::of(&decision.context.scenarios)
        .column("scenario", |own| &*own.name)
        .column("what happens", |own| {
            joined(
                &[
                    own.words.clone(),
                    own.changes.iter().map(|it| format!("`{it}`")).join("; "),
                ],
                " ",
            )
        });
    table.section(&format!("{prefix}Scenarios"), doc);
    decision.write_next_step(doc);
    decision.write_assumptions(true, doc);
    decision
        .charts()
        .iter()
        .skip(1)
        .for_each(|chart| chart.write(doc));

    doc.heading(&format!("{prefix}Method"));
    method(
        &Vec::from_iter(decision.table.scenarios.iter().map(|row| &row.comparison)),
        doc,
    );
    doc.command(decision.context.command.as_deref().unwrap_or_default());
    let [_, shared] = decision.lints();
    doc.warnings(&[shared, decision.warnings_on_pairs()].concat());
}

/// The system with its load and its SLOs. Results of older versions have only the SLOs.
pub(super) fn system(decision: &Answered, doc: &mut Document) {
    doc.heading("System");
    if !decision.context.topology.nodes.is_empty() {
        diagram(&decision.context.topology, doc);
    }
    doc.say(&decision.context.load.join(" "));
    let slos = decision.table.scenarios[0].comparison.settings[0]
        .objectives
        .iter()
        .flat_map(|all| &all.objectives);
    let slos = slos
        .map(|slo| &slo.objective)
        .filter(|slo| slo.harm().is_none());
    let slos = listed(
        slos.map(|slo| format!("{} {}", label_of(slo), required(slo))),
        usize::MAX,
        "; ",
    );
    doc.say(&slos.map_or("It has no SLOs.".to_owned(), |all| {
        format!("Its SLOs: {all}.")
    }));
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

/// How the comparisons of all rows were run.
fn method(rows: &[&Comparison], doc: &mut Document) {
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

    doc.say(&format!(
        "Each setting was simulated {} times{}, with the same arrivals and service times as the others, and with seed {}. A run lasts {}{}.",
        range(rows.iter().map(|row| row.replications), |count| count.to_string()),
        only_if(rows.len() > 1, " in each scenario"),
        rows[0].seed,
        range(settings().map(|own| own.simulated_s), seconds),
        only_if(settings().any(|own| own.warmup_s > 0.0), format!(", of which the first {warmup} are not measured")),
    ));
}

/// Each setting against the first, in each scenario. HTML folds them.
pub(super) fn pairs(all: &[Answered], doc: &mut Document) {
    if all.iter().all(|it| it.table.settings.len() == 1) {
        return;
    }
    doc.section("pairs", "Pairs");
    doc.fold_under("All differences, with their intervals");
    for decision in all {
        doc.only(Media::TERMINAL, |doc| {
            doc.warnings(&decision.warnings_on_pairs())
        });
        for row in &decision.table.scenarios {
            let (record, scenario) = (
                &row.comparison,
                only_if(!decision.is_single, format!("{}: ", row.name)),
            );
            doc.only(Media::SUMMARY, |doc| {
                if !decision.is_single {
                    doc.heading(&row.name);
                }
                page::pairs(record, doc);
                page::settings(record, doc);
            });
            doc.pictures(decision.is_single.then(|| super::chart::picture(record)));
            for setting in &record.settings[1..] {
                let heading = format!(
                    "{scenario}{} against {}",
                    setting.name, record.settings[0].name
                );
                doc.only(Media::HTML, |doc| doc.heading(&heading));
                doc.gap();
                page::figures(record, setting).write(doc);
            }
            page::method(record).iter().for_each(|text| doc.note(text));
        }
    }
}
