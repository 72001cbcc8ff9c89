//! The series of all files, by metric. Parts of one series may come from several files, as two pages do.

use super::families::{FACTS, Fact, MS, Part, S};
use super::meaning::{Meaning, Metric};
use super::named::NamedMetric;
use super::redaction::Redaction;
use super::series::{Form, LONGEST, Labels, Series};
use super::tally::bound;
use super::{guess, labels, members, targets};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use system::notation::status;
use system::{ABANDONED, Gap, GapKind, Note, System};

/// The label with the name of the metric.
pub(super) const NAME: &str = "__name__";

/// More requests a second are a mistake.
const MAX_RATE: f64 = 1e8;

/// Seconds and values.
type Points = Vec<(f64, f64)>;

/// A series as a file has it.
pub(super) struct Raw {
    pub(super) labels: Labels,
    pub(super) points: Points,
    pub(super) is_of_page: bool,
}

impl Raw {
    pub(super) fn new(labels: Labels, points: Points) -> Self {
        Self {
            labels,
            points,
            is_of_page: false,
        }
    }
}

/// The series of the files that were read so far.
#[derive(Default)]
pub(super) struct Store {
    /// The metrics that the user has named.
    pub(super) named: Vec<NamedMetric>,
    pub(super) gaps: BTreeSet<Gap>,
    /// By metric and labels: the first file, and the points.
    parts: BTreeMap<(Meaning, Labels, Form), (Rc<str>, Points)>,
    /// The series that are left out, by their labels. Several files may have a part of one.
    left_out: BTreeSet<Labels>,
    /// The files that have such series.
    files_with_left_out: BTreeSet<Rc<str>>,
    notes: BTreeSet<Note>,
    redaction: Redaction,
}

/// All series, by metric.
#[derive(Default)]
pub(super) struct Recording(BTreeMap<Meaning, Vec<Series>>);

impl Store {
    pub(super) fn note(&mut self, about: &str, text: impl Into<String>) {
        let (about, text) = (about.to_owned(), text.into());
        self.notes.insert(Note { about, text });
    }

    pub(super) fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// Adds a series. `query` is what it answers, if the file says that.
    pub(super) fn add(&mut self, file: &Rc<str>, query: &str, mut raw: Raw) {
        labels::normalize(&mut raw.labels);
        raw.points
            .retain(|(at, value)| at.abs() < 1e12 && value.abs() < 1e18);
        let Some((metric, form)) = guess::meaning(&mut raw, file, query, self) else {
            self.files_with_left_out.insert(file.clone());
            self.left_out.insert(raw.labels);
            return;
        };
        if let Meaning::Requests(metric) = &metric {
            let named = self.named.iter().filter(|named| named.stem == metric.stem);
            named.for_each(|named| named.relabel(&mut raw.labels));
        }
        if !raw.points.is_empty() {
            self.redaction.filter(&mut raw.labels);
            let part = self.parts.entry((metric, raw.labels, form));
            let (_, points) = part.or_insert_with(|| (file.clone(), Vec::new()));
            raw.points.append(points);
            raw.points.shrink_to_fit();
            *points = raw.points;
        }
    }

    fn note_of_left_out(&self) -> Option<Note> {
        const SHOWN_NAMES: usize = 3;
        let first = self.files_with_left_out.first()?;
        let about = match self.files_with_left_out.len() - 1 {
            0 => first.to_string(),
            others => format!("{first} and {others} more"),
        };
        let names = self.left_out.iter().filter_map(|labels| labels.get(NAME));
        let names = BTreeSet::from_iter(names.map(String::as_str));
        let names = Vec::from_iter(names.into_iter().take(SHOWN_NAMES)).join(", ");
        let (count, kinds) = (self.left_out.len(), "request rates, durations or CPU usage");
        let text = match (count, &*names) {
            (1, "") => format!("1 series is left out, as it shows no {kinds}"),
            (1, _) => format!("1 series ({names}) is left out, as it shows no {kinds}"),
            (_, "") => format!("{count} series do not look like {kinds}, and are left out"),
            _ => format!(
                "{count} series do not look like {kinds}, and are left out, such as {names}"
            ),
        };
        Some(Note { about, text })
    }

    /// The series of the namespaces that are chosen.
    pub(super) fn finish(
        mut self,
        is_chosen: &dyn Fn(&Series) -> bool,
        system: &mut System,
    ) -> Recording {
        let left_out = self.note_of_left_out();
        system.notes.extend(self.notes);
        system.account.gaps.extend(self.gaps);
        if let Some(Note { about, text }) = left_out {
            system.note(about, text);
        }
        let mut all: BTreeMap<Meaning, Vec<Series>> = BTreeMap::new();
        let mut start = None;
        for ((metric, labels, form), (file, points)) in self.parts {
            let series = Series::new(labels, file, form, points);
            let (first, last) = series.span();
            let part = metric.requests().map(|metric| metric.part);
            let is_load = part.is_some();
            if last - first > LONGEST
                || is_load && (first - *start.get_or_insert(first)).abs() > LONGEST
            {
                system.note(&*series.file, "has times that are more than five years from others: these series are left out");
            } else if is_load && part != Some(Part::Sum) && series.highest_rate() > MAX_RATE {
                system.note(
                    &*series.file,
                    "has more than 100 million requests a second: these series are left out",
                );
            } else if is_chosen(&series) {
                let is_unknown = |code| status::of_rpc(code).is_none() && !series.is_of_failures();
                if is_load && series.rpc_status().is_some_and(is_unknown) {
                    system.doubt(
                        &*series.file,
                        "requests with an unknown RPC status count as successes",
                    );
                }
                let is_abandoned = series.http_status().is_some_and(status::is_abandoned);
                if is_load && is_abandoned && series.points.iter().any(|(_, count)| *count > 0.0) {
                    system.doubt("status 499 or 460", ABANDONED);
                }
                all.entry(metric).or_default().push(series);
            }
        }
        self.redaction.settle(&mut all, system);
        let recording = Recording(all);
        let has_only_probes = members::note_only_probes(&recording, system);
        let Recording(mut all) = recording;
        for series in all.values_mut() {
            begin_at_zero(series);
            for one in
                series.extract_if(.., |one| one.form == Form::Counter && one.points.len() < 2)
            {
                let text = "has counters at one moment, which give no rate: add a later page, query a range of time, or give `--rate`";
                // A rate of probes would not help.
                if !has_only_probes {
                    system.note(&*one.file, text);
                }
            }
        }
        targets::drop_repeats(&mut all, system);
        targets::split_jobs(&mut all, system);
        for named in &self.named {
            let mut metrics = all.keys().filter_map(Meaning::requests);
            if !metrics.any(|metric| metric.stem == named.stem) {
                let text = "`--metric` names it, and no histogram or summary has this name";
                system.gap(GapKind::Unexplained, &named.name, text);
            }
        }
        Recording(all)
    }
}

/// Lets the counters of one metric begin at zero that appear while their process runs, as that of its first error does.
fn begin_at_zero(all: &mut [Series]) {
    let process =
        |series: &Series| ["job", "instance", "pod"].map(|label| series.labels.get(label).cloned());
    // By process: the times of the series that has most.
    let mut scrapes: BTreeMap<_, Vec<f64>> = BTreeMap::new();
    for series in all.iter().filter(|series| series.form == Form::Counter) {
        let times = scrapes.entry(process(series)).or_default();
        if series.points.len() > times.len() {
            *times = series.points.iter().map(|(at, _)| *at).collect();
        }
    }
    for series in all.iter_mut().filter(|series| series.form == Form::Counter) {
        let process = process(series);
        let (times, (first, _)) = (&scrapes[&process], series.span());
        let before = times[..times.partition_point(|at| *at < first)].last();
        if let Some(before) = before.filter(|_| process[1..].iter().any(Option::is_some)) {
            series.points.insert(0, (*before, 0.0));
        }
    }
}

impl Recording {
    fn of(&self, meaning: &Meaning) -> &[Series] {
        self.0.get(meaning).map_or(&[], Vec::as_slice)
    }

    /// The metrics of requests, with their series.
    pub(super) fn requests(&self) -> impl Iterator<Item = (&Metric, &[Series])> {
        let all = self.0.iter();
        all.filter_map(|(meaning, series)| Some((meaning.requests()?, &**series)))
    }

    /// The nanoseconds in the unit of a histogram that states none: a second, as Prometheus advises, unless its buckets
    /// would then reach a quarter of an hour.
    pub(super) fn likely_unit(&self, metric: &Metric) -> f64 {
        let part = Part::Bucket;
        let buckets = self.of(&Meaning::Requests(Metric {
            part,
            ..metric.clone()
        }));
        let mut bounds = buckets.iter().filter_map(bound);
        if bounds.any(|bound| bound.is_finite() && bound >= 900.0) {
            MS
        } else {
            S
        }
    }

    /// The series of each metric that states a fact, the best first.
    pub(super) fn stating(&self, fact: Fact) -> impl Iterator<Item = (&'static str, &[Series])> {
        let rows = FACTS.iter().filter(move |(_, own)| *own == fact);
        rows.map(|(metric, _)| (*metric, self.of(&Meaning::Fact(metric))))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
