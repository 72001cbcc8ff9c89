//! The weakest points in words.

use crate::sections::assumptions::side;
use itertools::Itertools;
use media::document::Table;
use media::style::Tone;
use media::units::{
    NOTHING, count, listed, negligible, only_if, period, plural, seconds, significant, three_digits,
};
use media::words::bottleneck;
use media::words::search::measured;
use study::weakest::{Dependence, Kind, Part, Rate, Weakest, WeakestOutcome, Weakness};

/// One risk that uses more of the error budget is too much, as in Google's risk analysis.
const TOO_MUCH: f64 = 0.25;

/// A weakness and its mirror images.
#[derive(Clone, Copy)]
pub(crate) struct Group<'a>(pub(crate) &'a [&'a Weakness]);

impl<'a> Group<'a> {
    pub(crate) fn first(self) -> &'a Weakness {
        self.0[0]
    }

    pub(crate) fn name(self) -> String {
        self.counted(self.first().name.clone())
    }

    /// Adds the number of mirror images to a name.
    pub(crate) fn counted(self, name: String) -> String {
        match self.0.len() - 1 {
            0 => name,
            more => format!("{name} (+{more})"),
        }
    }

    pub(crate) fn sum(self, of: impl Fn(&Weakness) -> f64) -> f64 {
        self.0.iter().map(|it| of(it)).sum()
    }

    pub(crate) fn minutes(self) -> f64 {
        self.sum(|it| it.bad_minutes_per_year)
    }

    pub(crate) fn times_per_year(self) -> f64 {
        self.sum(|it| it.times_per_year)
    }

    fn share(self) -> Option<f64> {
        self.0.iter().map(|it| it.budget_share).sum()
    }

    pub(crate) fn share_in_words(self) -> String {
        self.share().map_or(NOTHING.to_owned(), share)
    }

    pub(crate) fn tone(self) -> Tone {
        if self.share().is_some_and(|share| share > TOO_MUCH) {
            Tone::Bad
        } else {
            Tone::Plain
        }
    }

    /// What it breaks and why, how small it can be, and how often it would use up the error budget.
    pub(crate) fn details(self, record: &Weakest) -> Vec<String> {
        let first = self.first();
        let mut lines = Vec::from_iter(listed(first.objectives.iter().map(measured), 2, ", "));
        let own = &first.workload;
        if *own != record.workload && self.minutes() > 0.0 {
            lines.push(format!(
                "its downtime counts against the error budget of {own}"
            ));
        }
        lines.extend(cause(first).map(|cause| format!("root cause: {cause}")));
        lines.extend(first.smallest.as_ref().map(|name| {
            if first.hurts_at_any_size {
                format!("breaks an SLO even at the smallest size that was tried: {name}")
            } else {
                format!("smallest fault that breaks an SLO: {name}")
            }
        }));
        match first.recovery_s {
            None => {
                let from = first
                    .shortest_s
                    .map(|s| format!(", if it lasts {} or more", seconds(s)));
                lines.push(format!(
                    "requests still fail or are late {} after its end{}; manual recovery takes {}{}",
                    seconds(record.awaited_s),
                    from.unwrap_or_default(),
                    seconds(record.manual_recovery_s),
                    if record.manual_recovery_assumed {
                        " (assumed)"
                    } else {
                        ""
                    }
                ));
            }
            Some(s) if s > 0.0 => lines.push(format!(
                "its downtime goes on for {} after its end",
                seconds(s)
            )),
            Some(_) => {}
        }
        let times = self.times_per_year();
        let enough = self.share().filter(|share| *share > 0.0);
        let enough = enough.map(|share| few_digits(times / share));
        let enough = enough.map(|times| format!("; {times} a year would use up the error budget"));
        lines.push(format!(
            "frequency: {} a year, for {}{}{}",
            few_digits(times),
            seconds(self.sum(|it| it.times_per_year * it.duration_s) / times),
            if first.assumed { " (assumed)" } else { "" },
            enough.unwrap_or_default()
        ));
        if self.minutes() == 0.0 && first.loss == 0.0 {
            lines.push(
                "no downtime: requests neither fail nor exceed the highest latency limit"
                    .to_owned(),
            );
        }
        let others = listed(self.0[1..].iter().map(|it| it.name.clone()), 5, ", ");
        lines.extend(others.map(|names| format!("the same applies to {names}")));
        lines
    }
}

/// The way of most failures, or else the bottleneck.
pub(crate) fn cause(weakness: &Weakness) -> Option<String> {
    let short = weakness
        .bottleneck
        .as_ref()
        .filter(|it| bottleneck::is_short(it));
    let why = (!weakness.why.is_empty()).then(|| weakness.why.join(" → "));
    why.or(short.map(bottleneck::words))
}

/// A weakness for those who do not know the catalogue: `zone b is down` for `zone b refusing`.
pub(crate) fn plainly(weakness: &Weakness) -> String {
    let part = |it: &Part| {
        let kind = format!(" {}", it.kind.name().replace('_', " "));
        let (place, rest) = it.name.rsplit_once(&kind)?;
        Some(match it.kind {
            Kind::Refusing => format!("{place} is down{rest}"),
            Kind::Silent => format!("{place} is unresponsive{rest}"),
            Kind::Slow => format!("{place} is slow{rest}"),
            Kind::Failing => format!("{place} fails{rest}"),
            Kind::BadPush => format!("a bad release of {place}"),
            _ => return None,
        })
    };
    let name = |it: &Part| part(it).unwrap_or(it.name.clone());
    weakness.parts.iter().map(name).join(" + ")
}

pub(crate) fn few_digits(value: f64) -> String {
    if value > 0.0 && value < 0.001 {
        "<0.001".to_owned()
    } else if value < 0.1 {
        significant(value, 2)
    } else {
        three_digits(value)
    }
}

fn share(share: f64) -> String {
    negligible(share).unwrap_or_else(|| format!("{} %", significant(100.0 * share, 2)))
}

/// Whether the bad minutes rest on a guess of how often a fault happens, or how long it takes to repair.
pub(crate) fn has_assumed_rates(record: &Weakest) -> bool {
    let needs_person = record.weaknesses.iter().any(|it| it.recovery_s.is_none());
    record.rates.iter().any(|rate| rate.assumed) || needs_person && record.manual_recovery_assumed
}

/// A warning if the budget is within the range that the assumed rates give.
pub(crate) fn undecided(record: &Weakest) -> Option<&'static str> {
    let [low, high] = record.uncertainty.rates;
    let is_open = (low..high).contains(&record.budget_minutes_per_year?);
    (is_open && has_assumed_rates(record))
        .then_some("these guesses decide whether the error budget is met")
}

pub(crate) fn title(record: &Weakest) -> String {
    format!("Weakest points of {}", record.model)
}

pub(crate) fn headline(record: &Weakest) -> (Tone, String) {
    let (minutes, budget) = (record.bad_minutes_per_year, record.budget_minutes_per_year);
    let sets = match record.weaknesses.len() {
        0 => "none of the faults that were tried breaks an SLO".to_owned(),
        1 => "1 set of faults breaks an SLO".to_owned(),
        sets => format!("{} sets of faults break an SLO", count(sets as u64)),
    };
    let of_budget = budget.map(|budget| match budget {
        0.0 => ", and the SLOs allow none".to_owned(),
        _ => format!(
            ", {} of the error budget of {}",
            share(minutes / budget),
            three_digits(budget)
        ),
    });
    let text = format!(
        "{sets}: {} minutes of downtime a year{}{}{}",
        few_digits(minutes),
        only_if(
            record.budgets.len() > 1,
            format!(" for {}", record.workload)
        ),
        only_if(has_assumed_rates(record), " at assumed rates"),
        of_budget.unwrap_or_default()
    );
    let text = [&*text].into_iter().chain(undecided(record)).join("; ");
    let is_over = |minutes| budget.is_some_and(|budget| minutes > budget);
    match record.outcome {
        WeakestOutcome::MissedWithoutFaults => {
            let text = "no fault was tried, because most requests fail, or a backlog grows, even without any";
            (Tone::Bad, text.to_owned())
        }
        WeakestOutcome::Unfinished => (Tone::Warning, format!("so far, {text}")),
        _ if let Some(loss) = loss(record) => (Tone::Bad, format!("{text}; {loss}")),
        _ if is_over(minutes) => (Tone::Bad, text),
        WeakestOutcome::NoneFound if record.degrading.is_empty() && undecided(record).is_none() => {
            (Tone::Good, text)
        }
        _ => (Tone::Warning, text),
    }
}

/// `pay refusing: orders wrong 63 % (target ≤ 0 %)`: the first loss that bad minutes do not count.
pub(crate) fn loss(record: &Weakest) -> Option<String> {
    let (weakness, one) = record.worst_loss()?;
    Some(format!(
        "faults also cause lasting damage, as with {}: {}",
        weakness.name,
        measured(one)
    ))
}

/// Whose bad minutes the total has, and how many of them need no fault.
pub(crate) fn whose(record: &Weakest) -> Vec<String> {
    let calm = record
        .budgets
        .first()
        .and_then(|it| in_calm(it.calm_minutes_per_year));
    let whose =
        (record.budgets.len() > 1).then(|| format!("for {}, which fares worst", record.workload));
    whose.into_iter().chain(calm).collect()
}

fn in_calm(minutes: f64) -> Option<String> {
    (minutes > 0.0).then(|| format!("{} of them without any fault", few_digits(minutes)))
}

/// The bad minutes of each workload and queue, unless the headline has said it all.
fn budgets(record: &Weakest) -> Vec<String> {
    let each = record.budgets.iter().map(|own| {
        let mut text = format!("{}: {}", own.workload, few_digits(own.bad_minutes_per_year));
        let budget = own.budget_minutes_per_year.map(three_digits);
        text.extend(budget.map(|it| format!(" of {it}")));
        text.extend(in_calm(own.calm_minutes_per_year).map(|it| format!(", {it}")));
        text
    });
    each.filter(|_| !whose(record).is_empty()).collect()
}

/// All but the ranking: headings with their lines.
pub(crate) fn sections(record: &Weakest) -> Vec<(&'static str, Vec<String>)> {
    let depends = record.depends.iter().map(dependence);
    let mut sections = vec![
        ("Minutes of downtime a year", budgets(record)),
        ("Other faults", others(record)),
        ("Uncertainty of the total", uncertainty(record)),
        ("Assumed values", depends.collect()),
    ];
    sections.retain(|(_, lines)| !lines.is_empty());
    sections
}

fn others(record: &Weakest) -> Vec<String> {
    let thresholds = record.thresholds.iter();
    let from = thresholds
        .clone()
        .filter_map(|it| Some(format!("{} x{}", it.name, it.factor?)));
    let never = thresholds.filter(|it| it.factor.is_none());
    let never = never.map(|it| format!("{} x{}", it.name, it.tried));
    let tolerated = record.tolerated.iter();
    let minutes = few_digits(tolerated.clone().map(|it| it.bad_minutes_per_year).sum());
    let tolerated =
        tolerated.map(|it| format!("{} ({})", it.name, few_digits(it.bad_minutes_per_year)));
    let costly = format!(
        "break no SLO once callers have reacted, but cause {minutes} minutes of downtime a year"
    );
    let degrading = listed(&record.degrading, 3, ", ");
    let lines = [
        ("break an SLO only from this size", listed(from, 8, ", ")),
        ("harmless even at this size", listed(never, 4, ", ")),
        (&costly, listed(tolerated, 3, ", ")),
        ("break no SLO, but degrade responses", degrading),
        ("too close to call", listed(&record.unclear, 3, ", ")),
    ];
    let line = |(what, names): (&str, Option<String>)| Some(format!("{what}: {}", names?));
    lines.into_iter().filter_map(line).collect()
}

fn uncertainty(record: &Weakest) -> Vec<String> {
    let range = |[low, high]: [f64; 2]| format!("{} to {}", few_digits(low), few_digits(high));
    let coverage = record.coverage.iter().filter(|it| it.sets > 0).map(|it| {
        let what = match it.faults {
            1 => "single faults".to_owned(),
            2 => "pairs".to_owned(),
            faults => format!("sets of {faults}"),
        };
        if it.tried == it.sets {
            format!("all {} {what}", count(it.sets))
        } else {
            format!("{} of {} {what}", count(it.tried), count(it.sets))
        }
    });
    let is_partial = record
        .coverage
        .iter()
        .any(|it| it.faults < 3 && it.tried < it.sets);
    let assumed = record.rates.iter().filter(|rate| rate.assumed).count();
    let advice = match assumed {
        0 => "the model states them".to_owned(),
        _ => format!(
            "{assumed} of {} are assumed; state them under `failure_rates`",
            record.rates.len()
        ),
    };
    let uncertainty = &record.uncertainty;
    vec![
        format!(
            "failure rates: {} minutes if faults are a third or three times as frequent; {advice}",
            range(uncertainty.rates)
        ),
        format!(
            "sets not run: {} more minutes if each were a full outage; the search tried {}{}",
            few_digits(uncertainty.not_run),
            listed(coverage, usize::MAX, ", ").unwrap_or_else(|| "nothing".to_owned()),
            only_if(is_partial, "; a higher `--effort` tries more")
        ),
        format!("sampling noise: {} minutes", range(uncertainty.noise)),
    ]
}

/// ``if `db.workers` is below 8 (tried 4): users surge x2 would break an SLO, too``.
fn dependence(of: &Dependence) -> String {
    let side = side(&of.below, &of.above);
    let value = side.map_or(of.at.clone(), |side| format!("{side} (tried {})", of.at));
    let changes = [
        (of.missed_without_faults).then(|| "the SLOs are missed without faults".to_owned()),
        listed(&of.adds, 3, ", ").map(|names| format!("{names} would break an SLO, too")),
        listed(&of.removes, 3, ", ").map(|names| format!("{names} would break no SLO")),
        (of.bad_minutes_per_year)
            .map(|it| format!("{} minutes of downtime a year", few_digits(it))),
    ];
    let changes = changes.iter().flatten().join("; ");
    format!("if `{}` is {value}: {changes}", of.path)
}

/// How often each fault happens, and where that figure comes from.
pub(crate) fn rates(record: &Weakest) -> Table<&Rate> {
    Table::of(&record.rates)
        .column("key", |rate| &*rate.key)
        .column("happens", |rate| {
            format!("every {} for {}", period(rate.mtbf_s), seconds(rate.mttr_s))
        })
        .column("from", |rate| match &rate.source {
            Some(source) => format!("assumed: {source}"),
            None if rate.assumed => "a guess".to_owned(),
            None => "the model".to_owned(),
        })
}

pub(crate) fn facts(record: &Weakest) -> String {
    let silent = format!(
        " ({} if it leaves instances unresponsive)",
        seconds(record.reaction_to_silence_s)
    );
    format!(
        "{} · each measured for up to {}, from {} after a fault begins{} · (+N): N more like it, at other instances, nodes or zones · seed {}",
        plural(record.runs.into(), "run"),
        seconds(record.measured_s),
        seconds(record.reaction_s),
        only_if(record.reaction_to_silence_s > record.reaction_s, silent),
        record.seed
    )
}
