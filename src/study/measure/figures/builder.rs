//! How the rows of a table of figures are declared.

use super::ModelParts;
use super::table::{Aggregation, Condition, Getter, LabelGetter, Row};
use super::times::{AboveSlo, Statistic, Times};
use crate::counters::Ended;
use crate::exhausted::Owner;
use crate::key::Figure;
use crate::metrics::Better::Less;
use crate::metrics::{Better, Unit};
use crate::observed::{Observed, per};
use model::{LatencyQuantile, Model, QuantileLimits};
use policy::Outcome;
use record::{Entry, Resource};

/// Rows that are being declared; `S` is what one replication measured of a component.
pub(super) struct Table<S> {
    rows: Vec<Row>,
    of: fn(&Observed, usize) -> Option<&S>,
}

impl<S: 'static> Table<S> {
    pub(super) fn new(of: fn(&Observed, usize) -> Option<&S>) -> Self {
        let rows = Vec::new();
        Self { rows, of }
    }

    pub(super) fn finish(self) -> Vec<Row> {
        self.rows
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    /// The rows from this one on.
    pub(super) fn from(&mut self, first: usize) -> Declared<'_> {
        Declared(&mut self.rows[first..])
    }

    /// A setting of the model, or what the first replication names, as a value of this JSON type.
    pub(super) fn label(
        &mut self,
        key: &str,
        json_type: &'static str,
        label: LabelGetter,
    ) -> Declared<'_> {
        let aggregation = Aggregation::Label(json_type, label);
        self.row(key, Unit::Count, Better::Neither, aggregation, |_| None)
    }

    /// Adds rows whose values have another source.
    pub(super) fn extend(&mut self, rows: Vec<Row>) {
        self.rows.extend(rows);
    }

    /// A count that is added up over replications.
    pub(super) fn sum(&mut self, key: &str, better: Better, count: fn(&S) -> u64) -> Declared<'_> {
        self.sum_if(key, better, move |s| Some(count(s)))
    }

    /// A sum over replications, of which some replications may have no value.
    pub(super) fn sum_if(
        &mut self,
        key: &str,
        better: Better,
        count: impl Fn(&S) -> Option<u64> + Send + Sync + 'static,
    ) -> Declared<'_> {
        self.row(key, Unit::Count, better, Aggregation::Sum, move |s| {
            count(s).map(|n| n as f64)
        })
    }

    /// A count, and the one of which it is a part. The metric is the share.
    pub(super) fn share(
        &mut self,
        key: &str,
        better: Better,
        counts: fn(&S) -> (u64, u64),
    ) -> Declared<'_> {
        let denominator = self.value(move |s| Some(counts(s).1 as f64));
        let row = self.sum_if(key, better, move |s| Some(counts(s).0));
        (row.0[0].unit, row.0[0].denominator) = (Unit::Ratio, Some(denominator));
        row
    }

    /// Failures by their kind, given the number of each outcome. The metrics are shares of all that ended.
    pub(super) fn failures(&mut self, key: &str, ended: fn(&S) -> &Ended) -> Declared<'_> {
        let first = self.rows.len();
        let all = |ended: &Ended| ended.iter().sum::<u64>() as f64;
        let failed = move |s: &S| {
            let kinds = Outcome::FAILURES.iter();
            Some(kinds.map(|kind| ended(s)[*kind as usize]).sum::<u64>() as f64)
        };
        self.row(key, Unit::Ratio, Less, Aggregation::Kinds, failed);
        for kind in Outcome::FAILURES {
            let key = format!("{key}.{}", kind.name());
            let of_kind = move |s: &S| Some(ended(s)[kind as usize] as f64);
            self.row(&key, Unit::Ratio, Less, Aggregation::OneKind, of_kind);
        }
        for at in first..self.rows.len() {
            self.rows[at].denominator = Some(self.value(move |s| Some(all(ended(s)))));
        }
        Declared(&mut self.rows[first..])
    }

    /// A figure with a mean over replications, and an interval.
    pub(super) fn mean(
        &mut self,
        key: &str,
        unit: Unit,
        better: Better,
        value: fn(&S) -> Option<f64>,
    ) -> Declared<'_> {
        self.row(key, unit, better, Aggregation::Mean, value)
    }

    /// A share or a mean with the number of cases that it was taken over. Each case counts alike, in whichever replication.
    pub(super) fn weighted(
        &mut self,
        key: &str,
        (unit, better): (Unit, Better),
        value: impl Fn(&S) -> Option<(f64, u64)> + Copy + Send + Sync + 'static,
    ) -> Declared<'_> {
        let cases = self.value(move |s| Some(value(s)?.1 as f64));
        let row = self.row(key, unit, better, Aggregation::Mean, move |s| {
            Some(value(s)?.0)
        });
        row.0[0].cases = Some(cases);
        row
    }

    /// The same for one count divided by another.
    pub(super) fn ratio(
        &mut self,
        key: &str,
        kind: (Unit, Better),
        counts: fn(&S) -> (u64, u64),
    ) -> Declared<'_> {
        self.weighted(key, kind, move |s| {
            let (part, all) = counts(s);
            Some((per(part as f64, all as f64)?, all))
        })
    }

    /// A mean time in milliseconds, of which less is better.
    pub(super) fn time(&mut self, key: &str, value: fn(&S) -> Option<f64>) -> Declared<'_> {
        self.mean(key, Unit::Milliseconds, Less, value)
    }

    /// A figure that is computed for all replications together.
    pub(super) fn pooled(
        &mut self,
        key: &str,
        unit: Unit,
        better: Better,
        value: fn(&S) -> Option<f64>,
    ) -> Declared<'_> {
        self.row(key, unit, better, Aggregation::Pooled, value)
    }

    /// The highest value in any replication of the maximum with this key, whose own row is a mean.
    pub(super) fn worst_run(&mut self, key: &str, unit: Unit, value: fn(&S) -> Option<f64>) {
        self.row(
            &Entry::worst_run(key),
            unit,
            Less,
            Aggregation::Highest,
            value,
        )
        .help("The highest value that any run has for this maximum")
        .only_measured("where it was measured");
    }

    /// The share of the time in which a resource of the component was exhausted.
    pub(super) fn exhausted(
        &mut self,
        key: &str,
        owner: fn(usize) -> Owner,
        resource: Resource,
    ) -> Declared<'_> {
        let row = self.pooled(key, Unit::Ratio, Less, |_| None);
        row.0[0].value = Box::new(move |observed, number| {
            Some(observed.exhaustion.as_ref()?.time(owner(number), resource))
        });
        row
    }

    /// These parts of a distribution of times, each with a mean over replications and an interval.
    pub(super) fn times(
        &mut self,
        key: &str,
        statistics: &[Statistic],
        times: fn(&S) -> Option<Times>,
    ) -> Declared<'_> {
        self.distribution(key, statistics, Aggregation::Mean, times)
    }

    /// These parts of the distribution of the times of all replications together.
    pub(super) fn pooled_times(
        &mut self,
        key: &str,
        statistics: &[Statistic],
        times: fn(&S) -> Option<Times>,
    ) -> Declared<'_> {
        self.distribution(key, statistics, Aggregation::Pooled, times)
    }

    /// For each percentile that has one of these `limits`: the share of the times above that.
    pub(super) fn above_slo(
        &mut self,
        figure: fn(LatencyQuantile) -> Figure,
        limits: fn(&Model, usize) -> QuantileLimits,
        shares: fn(&S) -> &AboveSlo,
    ) {
        for quantile in LatencyQuantile::ALL {
            let key = figure(quantile).to_string();
            let share = move |s: &S| shares(s)[quantile as usize];
            self.weighted(&key, (Unit::Ratio, Less), share)
                .help("The share of the times that are above the SLO's limit for this percentile")
                .only("with that SLO", move |parts, at| {
                    limits(parts.model, at).iter().any(|slo| slo.0 == quantile)
                })
                .total();
        }
    }

    fn distribution(
        &mut self,
        key: &str,
        statistics: &[Statistic],
        aggregation: Aggregation,
        times: fn(&S) -> Option<Times>,
    ) -> Declared<'_> {
        let first = self.rows.len();
        for statistic in statistics.iter().copied() {
            let key = format!("{key}.{}", statistic.name());
            let value = move |s: &S| Some(statistic.of(&times(s)?));
            let cases = (statistic == Statistic::Mean)
                .then(|| self.value(move |s| Some(times(s)?.count as f64)));
            let row = self.row(&key, Unit::Milliseconds, Less, aggregation, value);
            (row.0[0].statistic, row.0[0].cases) = (Some(statistic), cases);
        }
        Declared(&mut self.rows[first..])
    }

    fn value(&self, value: impl Fn(&S) -> Option<f64> + Send + Sync + 'static) -> Getter {
        let of = self.of;
        Box::new(move |observed, number| value(of(observed, number)?))
    }

    fn row(
        &mut self,
        key: &str,
        unit: Unit,
        better: Better,
        aggregation: Aggregation,
        value: impl Fn(&S) -> Option<f64> + Send + Sync + 'static,
    ) -> Declared<'_> {
        let row = Row {
            key: key.to_owned(),
            name: without_units(key),
            figure: Figure::named(&without_units(key)),
            unit,
            better,
            help: "",
            aggregation,
            only: None,
            measured: None,
            is_total: false,
            is_of_cascade: false,
            statistic: None,
            value: self.value(value),
            denominator: None,
            cases: None,
        };
        self.rows.push(row);
        let last = self.rows.len() - 1;
        Declared(&mut self.rows[last..])
    }
}

/// Rows that were declared together.
pub(super) struct Declared<'a>(&'a mut [Row]);

impl Declared<'_> {
    pub(super) fn help(self, help: &'static str) -> Self {
        self.each(|row| row.help = help)
    }

    /// Sets its name as a metric, if that is not its key without units.
    pub(super) fn named(self, name: &'static str) -> Self {
        self.each(|row| (row.name, row.figure) = (name.to_owned(), Figure::named(name)))
    }

    /// The JSON has a share with its interval, and not its count.
    pub(super) fn estimated(self) -> Self {
        self.each(|row| row.aggregation = Aggregation::Mean)
    }

    /// It grows with the measured time, so that a part of a replication does not estimate it.
    pub(super) fn total(self) -> Self {
        self.each(|row| row.is_total = true)
    }

    /// It needs all windows of a whole replication, so it is measured only where it is wanted.
    pub(super) fn of_cascade(self) -> Self {
        self.total().each(|row| row.is_of_cascade = true)
    }

    /// Not every component has it. `words` says which ones do: "where …", "with …".
    pub(super) fn only(
        self,
        words: &'static str,
        is_there: impl Fn(&ModelParts<'_>, usize) -> bool + Copy + Send + Sync + 'static,
    ) -> Self {
        self.each(|row| {
            let is_there = Box::new(is_there);
            row.only = Some(Condition { words, is_there });
        })
    }

    /// It is absent from the JSON if nothing was measured. `words` says when something is.
    pub(super) fn only_measured(self, words: &'static str) -> Self {
        self.each(|row| row.measured = Some(words))
    }

    fn each(self, change: impl Fn(&mut Row)) -> Self {
        self.0.iter_mut().for_each(change);
        self
    }
}

/// The name of the metric whose key in the JSON this is: `latency.p99` of `latency_ms.p99`.
pub(super) fn without_units(key: &str) -> String {
    let parts = key.split('.').map(|part| {
        let time = part.strip_suffix("_ms").or(part.strip_suffix("_s"));
        time.unwrap_or(part)
    });
    parts.collect::<Vec<_>>().join(".")
}

/// The names of components that all have figures.
pub(super) fn named<'a>(names: impl Iterator<Item = &'a String>) -> Vec<Option<String>> {
    names.cloned().map(Some).collect()
}
