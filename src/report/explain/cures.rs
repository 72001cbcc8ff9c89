//! The fixes at the end of an explanation.

use super::fix_table;
use crate::sections::{advice, consequences};
use itertools::{Itertools, chain};
use media::document::{Document, Role};
use media::style::Tone;
use media::units::interval::figure_within;
use media::units::{amount, bound, count, figure, listed, only_if, plural};
use media::words::capital;
use media::words::search::metric;
use media::words::slo::{harm, label_of};
use media::{Error, File};
use sorted::{Order, Ordered};
use study::explain::{Cure, CureOutcome, CureSearch, CuredFigure, Effort, Explanation, Price};
use study::objectives::{Harm, Objective, Verdict};
use study::{Consequences, Screened, holds};

/// More metrics of a fix are only in the JSON.
const MAX_METRICS: usize = 3;
/// More of what gets worse with a fix is only under `--verbose`.
const MAX_DRAWBACKS: usize = 2;

/// Changes of settings and of code, in the order of their ranking.
pub(crate) fn ranked<'a>(cures: &'a [Cure], search: &'a CureSearch) -> Vec<&'a Cure> {
    let reworks = search.reworks.iter().filter(|cure| cure.rank.is_some());
    Vec::from_iter(cures.iter().chain(reworks).ordered_by_key(|cure| cure.rank))
}

/// The fixes with all their details, and what else the search has found.
pub(super) fn write(cures: &[Cure], search: &CureSearch, doc: &mut Document) {
    if !begin(cures, search, doc) {
        return;
    }
    fix_table::write(&ranked(cures, search), search, false, doc);
    for (number, cure) in (1..).zip(ranked(cures, search)) {
        doc.gap();
        doc.text(Role::Numbered(number), tone(cure), 2, &title(cure));
        let seeds = plural(cure.replications.into(), "seed");
        doc.entry(
            "result",
            Tone::Plain,
            &format!("{} ({seeds})", verdict(cure)),
        );
        figures(cure)
            .iter()
            .for_each(|text| doc.entry("", Tone::Plain, text));
        doc.entry("cost", Tone::Plain, &price(&cure.price));
        for (index, text) in trade_offs(cure).iter().enumerate() {
            doc.entry(
                if index == 0 { "trade-off" } else { "" },
                Tone::Warning,
                text,
            );
        }
        if let Some(command) = &cure.fix.advice.command {
            doc.text(Role::Command, Tone::Faint, 2, command);
        }
        write_edits(cure, cures, doc);
    }
    if let Some(table) = consequences_of(search) {
        doc.heading("Consequences");
        let (tone, verdict) = consequences::headline(table);
        doc.paragraph(tone, 2, &verdict);
        for line in consequences::price(table) {
            doc.paragraph(Tone::Plain, 2, &line);
        }
        consequences::write(table, "consequences.csv", doc);
    }
    for (heading, lines) in
        chain(further(search), all_tried(search)).filter(|(_, lines)| !lines.is_empty())
    {
        doc.heading(heading);
        for line in lines {
            doc.item(Tone::Plain, 2, &format!("· {line}"));
        }
    }
    doc.facts(&tried(search));
    doc.warnings(&search.warnings);
}

/// The table of the fixes, and how to apply the first.
pub(super) fn write_short(cures: &[Cure], search: &CureSearch, doc: &mut Document) {
    if !begin(cures, search, doc) {
        return;
    }
    let fixes = ranked(cures, search);
    fix_table::write(&fixes, search, true, doc);
    if let Some(rejected) = rejected(search).first().filter(|_| {
        fixes
            .iter()
            .all(|fix| !fix.holds || hardware(&fix.price).is_some())
    }) {
        doc.say(&format!("{REJECTED}: {rejected}"));
    }
    if let Some(best) = search.mitigations.first() {
        doc.say(&format!("{MITIGATION}: {}", in_one_line(best)));
    }
    if let Some(first) = fixes.first() {
        doc.gap();
        // Users know their own change.
        if first.row.name.is_none() {
            write_edits(first, cures, doc);
        }
        let which = if fixes.len() > 1 { "the first" } else { "it" };
        let command = first
            .fix
            .advice
            .command
            .as_ref()
            .map(|command| format!("Try {which}: {command}"));
        doc.text(Role::Command, Tone::Plain, 0, &command.unwrap_or_default());
    }
    if search.outcome == CureOutcome::Unfinished {
        doc.facts(&tried(search));
    } else if search.declined.is_empty() && fixes.iter().all(|fix| fix.row.name.is_none()) {
        doc.text(
            Role::Command,
            Tone::Faint,
            0,
            "Test your own: add --with 'NAME: PATH=VALUE'",
        );
    }
    doc.warnings(&search.warnings);
}

/// What the cells of a fix do not show: the other SLOs that it misses, its hardware, and what else gets worse.
pub(super) fn price_of(cure: &Cure, stake: Option<&Objective>) -> Vec<String> {
    let recovery = cure.recovery_s.filter(|_| !cure.holds);
    let recovery = recovery.map(|time| format!("recovers within {} s", time.ceil().max(1.0)));
    let others = cure
        .figures
        .iter()
        .filter(|own| Some(&own.objective) != stake);
    let not_if = cure
        .not_if
        .first()
        .map(|set| format!("not enough with `{set}`"));
    let drawbacks = cure.fix.drawbacks.iter().take(MAX_DRAWBACKS).cloned();
    chain!(
        recovery,
        others.filter_map(|own| other_slo(own, cure)),
        hardware(&cure.price),
        drawbacks,
        not_if
    )
    .collect()
}

/// `breaks the p99 of bystanders: 238 ms (SLO ≤ 200 ms)`. An SLO that is now met is only news if the fix is not enough.
fn other_slo(own: &CuredFigure, cure: &Cure) -> Option<String> {
    let slo = &own.objective;
    if let Some(kind) = slo.harm().filter(|_| own.is_implied) {
        return (own.verdict == Verdict::Missed).then(|| harm(kind, &slo.workload));
    }
    let verb = match (holds(slo, own.was, own.before.mean), own.verdict) {
        (false, Verdict::Met) if !cure.holds => "meets",
        _ if is_reached(own) => return None,
        (true, Verdict::Missed) => "breaks",
        (true, _) => "may break",
        (false, Verdict::Missed) => "still misses",
        (false, _) => "may still miss",
    };
    let value = figure(own.after.mean?, slo.unit, Some(slo.target));
    let target = bound(slo.is_least(), slo.target, slo.unit, slo.period_s);
    Some(format!(
        "{verb} the {}: {value} (SLO {target})",
        label_of(slo)
    ))
}

fn consequences_of(search: &CureSearch) -> Option<&Consequences> {
    search.table.as_ref()?.consequences.as_ref()
}

fn rejected(search: &CureSearch) -> &[String] {
    search.table.as_ref().map_or(&[], |table| &table.rejected)
}

/// Writes the heading. False if no fix is needed.
fn begin(cures: &[Cure], search: &CureSearch, doc: &mut Document) -> bool {
    let (tone, text) = outcome(cures, search);
    if search.outcome == CureOutcome::NotNeeded {
        doc.gap();
        doc.paragraph(Tone::Faint, 0, &text);
        doc.warnings(&search.warnings);
        return false;
    }
    doc.heading("Fixes");
    doc.paragraph(tone, 2, &text);
    if !search.has_objectives {
        doc.note("The model has no SLO, so the aim is an availability of 99.9 %.");
    }
    true
}

/// The fix in the files from which the model was imported, and in the keys of a preset's library. Patches are numbered among the `cures`.
fn write_edits(cure: &Cure, cures: &[Cure], doc: &mut Document) {
    if let Some((changes, index)) = cure
        .fix
        .advice
        .export
        .as_ref()
        .zip(cures.iter().position(|own| own == cure))
    {
        advice::write(changes, index + 1, doc);
    }
    advice::library_blocks(&cure.fix.advice, 2, doc);
}

fn tone(cure: &Cure) -> Tone {
    if cure.is_sure && !cure.hides {
        Tone::Good
    } else {
        Tone::Warning
    }
}

pub(crate) fn title(cure: &Cure) -> String {
    let effort = match cure.effort {
        Effort::Setting => "",
        Effort::Platform => " (a platform change)",
        _ => " (a code change)",
    };
    let yours = only_if(cure.row.name.is_some(), "your ");
    capital(&format!("{yours}{}{effort}", cure.fix.change))
}

/// A change with the SLOs that are missed without or with it.
fn in_one_line(cure: &Cure) -> String {
    let open = cure
        .figures
        .iter()
        .filter(|own| own.gap_left().is_some() || !is_reached(own));
    let values = open
        .filter(|own| own.objective.harm() != Some(Harm::Growth))
        .filter_map(|own| {
            let slo = &own.objective;
            Some(format!(
                "{} {}",
                label_of(slo),
                figure(own.after.mean?, slo.unit, Some(slo.target))
            ))
        });
    match listed(values, MAX_METRICS, ", ") {
        Some(values) => format!("{} ({values})", cure.fix.change),
        None => cure.fix.change.clone(),
    }
}

const BEST_SETTING: &str = "Best setting without more capacity";
const REJECTED: &str = "Not offered";
const MITIGATION: &str = "Mitigation";

/// The lists after the fixes, with their headings.
pub(crate) fn further(search: &CureSearch) -> [(&'static str, Vec<String>); 7] {
    let unranked = search.reworks.iter().filter(|cure| cure.rank.is_none());
    [
        (
            "Further changes",
            search
                .others
                .iter()
                .chain(unranked)
                .map(in_one_line)
                .collect(),
        ),
        (
            BEST_SETTING,
            search.partial.iter().map(in_one_line).collect(),
        ),
        (
            MITIGATION,
            search.mitigations.iter().map(in_one_line).collect(),
        ),
        (REJECTED, rejected(search).to_vec()),
        (
            "What helps once it has begun",
            search
                .recoveries
                .iter()
                .map(|action| action.change.clone())
                .collect(),
        ),
        ("The SLOs are met without", search.triggers.clone()),
        (
            "The SLOs are also missed without",
            search.missed_without.clone(),
        ),
    ]
}

/// Every change that the search has tried, by what it has done in its short runs.
fn all_tried(search: &CureSearch) -> [(&'static str, Vec<String>); 3] {
    let all = search.table.as_ref().map_or(&[][..], |table| &table.tried);
    let lists = [
        (Screened::Meets, "Tried in a short run, and met the SLOs"),
        (Screened::Helps, "Tried in a short run, and came closer"),
        (Screened::NoHelp, "Tried in a short run, and did not help"),
    ];
    lists.map(|(result, heading)| {
        let own = all.iter().filter(|tried| tried.result == result);
        (
            heading,
            own.map(|tried| tried.change.clone()).unique().collect(),
        )
    })
}

/// Empty if a fix was found.
pub(crate) fn outcome(cures: &[Cure], search: &CureSearch) -> (Tone, String) {
    let fixes = ranked(cures, search);
    let (tone, text) = match search.outcome {
        CureOutcome::NotNeeded if search.has_objectives => (
            Tone::Good,
            "No fix was sought, as no SLO is missed on average.",
        ),
        CureOutcome::NotNeeded => (
            Tone::Good,
            "No fix was sought, as the availability is at least 99.9 %, which is our aim without an SLO.",
        ),
        CureOutcome::Unfinished => (Tone::Warning, "The search was stopped"),
        _ if fixes.is_empty() && search.tried == 0 => (Tone::Bad, "No change was tried."),
        _ if fixes.is_empty() => {
            let tried = plural(search.tried.into(), "change");
            return (
                Tone::Bad,
                format!("No fix was found among the {tried} that `--verbose` lists."),
            );
        }
        _ if fixes.iter().any(|fix| fix.holds) => (Tone::Plain, ""),
        _ => (
            Tone::Warning,
            "No change was found that meets the SLOs. These come closest:",
        ),
    };
    (tone, text.to_owned())
}

pub(crate) fn tried(search: &CureSearch) -> String {
    let untried = match (search.outcome, search.untried) {
        (CureOutcome::Unfinished, _) => {
            "; left open: further changes, and the final ranking".to_owned()
        }
        (_, 0) => String::new(),
        (_, more) => format!("; {} less likely ones were not", count(more.into())),
    };
    let (tried, runs) = (
        count(search.tried.into()),
        plural(search.runs.into(), "run"),
    );
    format!("{tried} changes were tried in {runs}{untried}.")
}

pub(crate) fn verdict(cure: &Cure) -> &'static str {
    match (cure.holds, cure.is_sure, cure.holds_slower) {
        (false, ..) if cure.is_brief => {
            "meets the SLOs in a run of this length, but that may not last"
        }
        (false, ..) => "closer, but not enough",
        (_, false, _) => "meets the SLOs on average, but not with 95 % confidence",
        (.., true) => "meets the SLOs, also if work takes 20 % longer",
        _ if cure.fails_slower => "meets the SLOs, but not if work takes 20 % longer",
        _ => "meets the SLOs, but perhaps not if work takes 20 % longer",
    }
}

/// The objectives that are not met before or after it, the weakest first.
pub(crate) fn figures(cure: &Cure) -> Vec<String> {
    let is_open = |it: &&CuredFigure| {
        let has_moved = it.before.mean != it.after.mean;
        // A longer run may have shown that it grows after all.
        let is_doubtful = it.objective.harm() == Some(Harm::Growth) && !cure.holds;
        it.verdict != Verdict::Met && it.after.mean.is_some()
            || (it.was, it.verdict) != (Verdict::Met, Verdict::Met) && has_moved && !is_doubtful
    };
    let mut open = Vec::from_iter(cure.figures.iter().filter(is_open));
    open.order_by_key(|it| {
        (
            it.verdict.strength(),
            is_reached(it),
            it.is_implied,
            it.is_unchanged,
            it.was.strength(),
        )
    });
    let shown = open.into_iter().take(MAX_METRICS);
    Vec::from_iter(shown.map(change))
}

/// Whether an objective holds on average with the cure, or has nothing to judge.
fn is_reached(figure: &CuredFigure) -> bool {
    holds(&figure.objective, figure.verdict, figure.after.mean)
}

pub(crate) fn trade_offs(cure: &Cure) -> Vec<String> {
    let not_if = |set| format!("not enough with `{set}`");
    let fails = if cure.holds {
        "not enough"
    } else {
        "no recovery"
    };
    let harder = cure
        .fails_if
        .iter()
        .map(|case| format!("{fails} if {case}"));
    chain!(
        harder,
        cure.fix.drawbacks.clone(),
        cure.not_if.iter().map(not_if)
    )
    .collect()
}

/// `shoppers availability 96.6 ± 0.1 % → 99.56 ± 0.02 % (SLO ≥ 99 %)`.
fn change(cured: &CuredFigure) -> String {
    let (objective, values) = (&cured.objective, [cured.before, cured.after]);
    let (unit, target) = (objective.unit, objective.target);
    if objective.harm() == Some(Harm::Growth) {
        let [before, after] = [cured.was, cured.verdict].map(|it| match it {
            Verdict::Missed => "grows",
            Verdict::Unclear => "may grow",
            Verdict::Met => "shows no clear growth",
        });
        let change = if before == after {
            format!("still {after}")
        } else {
            format!("{before} → {after}")
        };
        return format!("the backlog of {} {change}", objective.workload);
    }
    let [before, after] = values.map(|value| figure_within(value, unit, Some(target)));
    let bound = bound(objective.is_least(), target, unit, objective.period_s);
    let kind = if cured.is_implied {
        "default limit"
    } else {
        "SLO"
    };
    let metric = metric(objective);
    if cured.is_unchanged {
        return format!("{metric} shows no clear change from {before} ({kind} {bound})");
    }
    format!("{metric} {before} → {after} ({kind} {bound})")
}

pub(crate) fn price(it: &Price) -> String {
    hardware(it).unwrap_or_else(|| "no hardware".to_owned())
}

/// `2 more instances and 8 more cores, at a cost of 140`.
fn hardware(it: &Price) -> Option<String> {
    let more = |count: f64, one: &str, many: &str| {
        (count > 0.0).then(|| {
            format!(
                "{} more {}",
                amount(count),
                if count == 1.0 { one } else { many }
            )
        })
    };
    let parts = [
        more(it.nodes.into(), "node", "nodes"),
        more(it.instances.into(), "instance", "instances"),
        more(it.cores, "core", "cores"),
        more(it.memory_mib, "MiB", "MiB"),
    ];
    let parts = Vec::from_iter(parts.into_iter().flatten());
    let cost = it
        .cost
        .filter(|it| *it > 0.0)
        .map(|it| format!(", at a cost of {}", amount(it)));
    let most = only_if(it.at_most, "up to ");
    (!parts.is_empty())
        .then(|| format!("{most}{}{}", parts.join(" and "), cost.unwrap_or_default()))
}

/// The patches of each cure: `model.patch`, `model-2.patch`, `model-3.patch`, and those of imported files. `today.yaml` repeats their table.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn cure_files(it: &Explanation) -> Result<Vec<File>, Error> {
    let cures = it.cures.iter().zip(1..);
    let experiment = it
        .search
        .as_ref()
        .and_then(|search| search.table.as_ref()?.experiment());
    let table = it.search.as_ref().and_then(consequences_of);
    let table = table
        .map(|table| consequences::data(table).csv("consequences"))
        .transpose()?;
    Ok(cures
        .flat_map(|(cure, number)| advice::patches(&cure.fix.advice, number))
        .chain(experiment.map(|text| File::new("today.yaml", text.into())))
        .chain(table)
        .collect())
}
