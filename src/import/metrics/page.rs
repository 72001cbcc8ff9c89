//! Pages in Prometheus' text format, as `/metrics` serves them. A page has totals, so it takes two to show what happened.
//!
//! The time between two pages comes from their `Date` headers, their timestamps, Micrometer's uptime, or Unix seconds in
//! the names of their files.

use super::meaning::Description;
use super::series::{Labels, extent};
use super::store::{NAME, Raw, Store};
use sorted::Order;
use std::collections::BTreeMap;
use std::rc::Rc;
use system::notation::Words;

/// The seconds that are taken to lie between two pages that do not say when they were taken.
const APART: f64 = 60.0;

#[derive(Clone)]
pub(super) struct Page {
    file: Rc<str>,
    /// By the text of a series: its values, each with its time in seconds if the line has one.
    samples: BTreeMap<String, Vec<(f64, Option<f64>)>>,
    /// By metric: what its `TYPE` and `UNIT` lines say.
    descriptions: BTreeMap<String, Description>,
    /// When it was taken, in seconds.
    time: Option<f64>,
}

/// Whether a text is such a page.
pub(crate) fn is_page(text: &str) -> bool {
    let mut lines = body(text).map(|(_, line)| line);
    let first = Vec::from_iter(lines.by_ref().take(3));
    let has_types = text.contains("# TYPE ");
    let is_sample = |line: &&str| {
        sample(line).is_some_and(|(series, ..)| has_types || name(series).contains('_'))
    };
    !first.is_empty()
        && first.iter().all(is_sample)
        && (has_types || first.iter().any(|line| line.contains("=\"")))
}

/// The lines with samples, and their numbers. `curl -i` writes the headers of each response before them, also of redirects.
fn body(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut in_headers = false;
    let lines = (1..).zip(text.lines().map(str::trim));
    let lines = lines.skip_while(move |(_, line)| {
        in_headers = line.starts_with("HTTP/") || in_headers && !line.is_empty();
        in_headers || line.is_empty()
    });
    lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

/// The name of the metric at the start of a text.
fn name(series: &str) -> &str {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == ':';
    &series[..series.find(|c| !is_in_name(c)).unwrap_or(series.len())]
}

/// The labels of a series such as `requests_total{code="200"}`, with its name, and the text after them.
fn labels(series: &str) -> Option<(Labels, &str)> {
    let (name, mut rest) = series.split_at(name(series).len());
    let mut labels = Labels::from([(NAME.to_owned(), name.to_owned())]);
    if let Some(inside) = rest.trim_start().strip_prefix('{') {
        rest = inside;
        while !rest.trim_start_matches([',', ' ']).starts_with('}') {
            let (key, after) = rest.split_once("=\"")?;
            let (mut value, mut letters) = (String::new(), after.chars());
            loop {
                value.push(match letters.next()? {
                    '"' => break,
                    '\\' => letters.next()?,
                    letter => letter,
                });
            }
            labels.insert(key.trim_matches([',', ' ']).to_owned(), value);
            rest = letters.as_str();
        }
        rest = &rest.trim_start_matches([',', ' '])[1..];
    }
    (!name.is_empty() && !name.ends_with(':')).then_some((labels, rest))
}

/// The series, the value and the time of a line such as `requests_total{code="200"} 12 1700000000000`.
fn sample(line: &str) -> Option<(&str, f64, Option<f64>)> {
    let (_, rest) = labels(line)?;
    // An exemplar follows after `#`.
    let mut numbers = rest
        .split('#')
        .next()?
        .split_whitespace()
        .map(str::parse::<f64>);
    let (value, time) = (numbers.next()?.ok()?, numbers.next().transpose().ok()?);
    // OpenMetrics has seconds where Prometheus has milliseconds.
    let time = time.map(|time| if time > 1e11 { time / 1e3 } else { time });
    Some((&line[..line.len() - rest.len()], value, time))
}

impl Page {
    /// The number of a line that is no sample is the error.
    pub(super) fn parse(file: &str, text: &str) -> Result<Self, usize> {
        let mut page = Self {
            file: file.into(),
            samples: BTreeMap::new(),
            descriptions: BTreeMap::new(),
            time: None,
        };
        let mut of_sample = None;
        for (number, line) in body(text) {
            let (series, value, time) = sample(line).ok_or(number)?;
            of_sample = of_sample.or(time);
            page.samples
                .entry(series.to_owned())
                .or_default()
                .push((value, time));
        }
        for comment in text.lines().filter_map(|line| line.strip_prefix("# ")) {
            if let [key @ ("TYPE" | "UNIT"), metric, value] =
                *Vec::from_iter(comment.split_whitespace().take(4))
            {
                let description = page.descriptions.entry(metric.to_owned()).or_default();
                let field = if key == "TYPE" {
                    &mut description.kind
                } else {
                    &mut description.unit
                };
                value.clone_into(field);
            }
        }
        let since_start = page
            .value("process_uptime_seconds")
            .zip(page.value("process_start_time_seconds"));
        let mut numbers = file.split(|c: char| !c.is_ascii_digit());
        let in_name = numbers
            .rfind(|number| number.len() == 10)
            .and_then(|number| number.parse().ok());
        page.time = of_sample
            .or(since_start.map(|(up, start)| start + up))
            .or(in_name)
            .or_else(|| date(text));
        Ok(page)
    }

    fn value(&self, metric: &str) -> Option<f64> {
        let found = self
            .samples
            .iter()
            .find(|(series, _)| name(series) == metric);
        found.map(|(_, values)| values[0].0)
    }

    /// The service by the name of the file, or of its folder: `web-1.prom`, `web.before.txt`, `web/metrics-1700000000`.
    fn service(&self) -> String {
        const OTHERS: Words = Words(
            "before after first second start end old new a b metrics page prom txt prometheus",
        );
        let of = |part: &str| {
            let mut words = Vec::from_iter(part.split_inclusive(['-', '_', '.', ' ']));
            let is_other = |word: &mut &str| {
                let word = word.trim_end_matches(['-', '_', '.', ' ']);
                let word = word.trim_end_matches(|c: char| c.is_ascii_digit());
                word.is_empty() || OTHERS.has(word) || word == "t"
            };
            while words.pop_if(is_other).is_some() {}
            let name = words
                .concat()
                .trim_end_matches(['-', '_', '.', ' '])
                .to_owned();
            (!name.is_empty()).then_some(name)
        };
        let mut parts = self.file.rsplit(['/', '\\']).take(2);
        parts.find_map(of).unwrap_or_else(|| "service".to_owned())
    }

    /// The page of the same process when it had counted nothing. Neither then says when it was taken.
    fn at_start(&mut self) -> Self {
        self.time = None;
        self.samples
            .values_mut()
            .flatten()
            .for_each(|(_, time)| *time = None);
        let mut start = self.clone();
        for (series, values) in &mut start.samples {
            if self.is_counter(series) {
                values.fill((0.0, None));
            }
        }
        start
    }

    fn is_counter(&self, series: &str) -> bool {
        match self.descriptions.get(name(series)) {
            Some(own) => own.kind == "counter",
            None => Words("_total _count _sum _bucket").end(name(series)),
        }
    }

    /// Adds the counters that only the next page of its process has. Clients write a series with labels only once it
    /// has counted something, so these were 0.
    fn add_zeros(&mut self, next: &Self) {
        // Pages with nothing in common are from different exporters.
        if !self.samples.keys().any(|it| next.samples.contains_key(it)) {
            return;
        }
        for series in next.samples.keys().filter(|it| next.is_counter(it)) {
            if !self.samples.contains_key(series) {
                self.samples.insert(series.clone(), vec![(0.0, None)]);
            }
        }
        // The unit of a histogram may be in its description.
        self.descriptions.extend(next.descriptions.clone());
    }

    /// It grows from one page of a process to the next.
    fn counted(&self) -> f64 {
        let counts = self
            .samples
            .iter()
            .filter(|(series, _)| Words("_total _count").end(name(series)));
        counts.map(|(_, values)| values[0].0).sum()
    }
}

/// The time in a header such as `Date: Sun, 06 Nov 1994 08:49:37 GMT`.
fn date(text: &str) -> Option<f64> {
    let (first_sample, _) = body(text).next()?;
    let mut headers = text.lines().take(first_sample - 1);
    let line = headers.find(|line| line.to_ascii_lowercase().starts_with("date:"))?;
    let time = table::Timestamp::read(line.split_once(':')?.1.trim(), table::DayOrder::DayFirst)?;
    time.ok().map(table::Timestamp::seconds)
}

/// Adds the series of pages. Returns whether the time between some of them had to be guessed. If the user gives the
/// rate, and no other file the times, then `one_is_enough`.
pub(super) fn add(mut pages: Vec<Page>, one_is_enough: bool, store: &mut Store) -> bool {
    let mut is_alone = false;
    if let [only] = &mut *pages
        && one_is_enough
        && only.samples.values().all(|values| values.len() == 1)
    {
        let text = "is the only page: times and errors are those since its process started, with all warm-up and incidents";
        store.note(&only.file, text);
        let start = only.at_start();
        pages.insert(0, start);
        is_alone = true;
    }
    let mut processes: BTreeMap<(String, String), Vec<Page>> = BTreeMap::new();
    for page in pages {
        let start = page.value("process_start_time_seconds").unwrap_or_default();
        processes
            // Instances that start together differ only by milliseconds.
            .entry((page.service(), format!("{start:.3}")))
            .or_default()
            .push(page);
    }
    let times = processes.values().flatten().filter_map(|page| page.time);
    let (first, last) = extent(times.map(|at| (at, at)));
    let mut is_guessed = is_alone;
    for ((service, instance), mut pages) in processes {
        pages.order_by(|a, b| a.counted().total_cmp(&b.counted()));
        for later in (1..pages.len()).rev() {
            let (before, after) = pages.split_at_mut(later);
            before[later - 1].add_zeros(&after[0]);
        }
        // Pages of several services are likely to be taken together.
        let (start, length) = if first < last {
            (first, last - first)
        } else {
            (0.0, APART)
        };
        let step = length / (pages.len() - 1).max(1) as f64;
        let (has_times, count) = (pages.iter().all(|page| page.time.is_some()), pages.len());
        for (page, number) in pages.into_iter().zip(0..) {
            if !has_times && count > 1 && !is_alone {
                is_guessed |= first >= last;
                let text = format!(
                    "does not say when it was taken: {step:.0} s between pages are assumed. Save pages with `curl -i`, or give `--rate`"
                );
                store.note(&page.file, text);
            }
            let time = page
                .time
                .filter(|_| has_times)
                .unwrap_or(start + step * f64::from(number));
            for (series, values) in page.samples {
                let (mut labels, _) = labels(&series).expect("it was parsed");
                let Some(name) = Description::apply(&page.descriptions, &labels[NAME]) else {
                    continue;
                };
                labels.insert(NAME.to_owned(), name);
                labels
                    .entry("job".to_owned())
                    .or_insert_with(|| service.clone());
                labels
                    .entry("instance".to_owned())
                    .or_insert_with(|| instance.clone());
                let points = values
                    .into_iter()
                    .map(|(value, own)| (own.unwrap_or(time), value))
                    .collect();
                store.add(
                    &page.file,
                    "",
                    Raw {
                        labels,
                        points,
                        is_of_page: true,
                    },
                );
            }
        }
    }
    is_guessed
}
