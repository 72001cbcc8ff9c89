//! Which factors of a sweep matter, as a table, a file and a chart.

use super::chart::words;
use super::choice::in_order;
use super::names::{Names, factor_words, heading, metric_words};
use itertools::{Itertools, iproduct};
use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::{Axis, Color, ValueFormat};
use media::data::DataTable;
use media::document::{Document, Table};
use media::latex::{PaperColumn, PaperTable};
use media::units::{joined, only_if, quoted};
use media::words::shorten::broken;
use sorted::Ordered;
use study::record::Estimate;
use study::sweep::{Outline, SweepRecord};
use study::{Effects, MetricEffects, NoEffects};

const TITLE: &str = "Share of the variance that each factor explains";
/// The name of what no factor explains alone.
const REST: &str = "interactions and noise";
/// Further metrics are only in the file; a chart with total effects has half as many.
const MAX_METRICS: usize = 6;
/// The width of a share with its interval.
const HEADING_WIDTH: usize = 19;
/// A factor matters mainly with others if its total effect is at least this, and so many times its share alone.
const MIN_TOTAL: f64 = 0.1;
const MIN_TOTAL_FACTOR: f64 = 2.0;

/// The share of each factor in the variance of the main metrics.
pub(super) struct EffectTable<'a> {
    outline: &'a Outline,
    record: &'a SweepRecord,
    /// The position of each factor among the effects, and its axis. The one with the largest share of the first metric is first.
    factors: Vec<(usize, usize)>,
    /// The position of each metric, and its effects.
    metrics: Vec<(usize, MetricEffects)>,
    /// The metrics without effects.
    unknown: Vec<usize>,
}

/// A row of the file: a metric, an axis or else the rest, the share alone, the total effect, and the metric's noise.
type DataRow = (usize, Option<usize>, [Estimate; 3]);

pub(super) fn write(outline: &Outline, record: &SweepRecord, doc: &mut Document) {
    let why = match EffectTable::of(outline, record) {
        Ok(table) => return table.write(doc),
        Err(NoEffects::NotAsked) => return,
        Err(NoEffects::Tied) => "`constraints` tie them together".to_owned(),
        Err(NoEffects::FewCells(needed)) => format!("that takes at least {needed} samples"),
    };
    doc.note(&format!(
        "It is not known which factors matter, because {why}."
    ));
}

impl<'a> EffectTable<'a> {
    pub(super) fn of(outline: &'a Outline, record: &'a SweepRecord) -> Result<Self, NoEffects> {
        let effects = Effects::of(outline, record)?;
        let (order, main) = in_order(outline, record);
        let each = order[..main].iter().map(|&figure| {
            let own = effects.of_metric(record, figure);
            own.map(|own| (figure, own)).ok_or(figure)
        });
        let (metrics, unknown): (Vec<_>, Vec<usize>) = each.partition_result();
        let share = |at: usize| {
            metrics
                .first()
                .and_then(|(_, own)| own.alone[at].mean)
                .unwrap_or(0.0)
        };
        let factors = effects.axes.iter().copied().enumerate();
        let factors = factors.ordered_by(|a, b| share(b.0).total_cmp(&share(a.0)));
        Ok(Self {
            outline,
            record,
            factors: factors.collect(),
            metrics,
            unknown,
        })
    }

    fn has_totals(&self) -> bool {
        self.metrics.iter().any(|(_, own)| !own.totals.is_empty())
    }

    fn has_noise(&self) -> bool {
        self.metrics.iter().all(|(_, own)| own.noise.is_some())
    }

    /// The names of the rows, given those of the axes.
    fn names<'n>(&self, axes: &'n [String]) -> Vec<&'n str> {
        let rest = if self.has_noise() {
            &["interactions", "noise"][..]
        } else {
            &[REST]
        };
        let factors = self.factors.iter().map(|(_, axis)| &*axes[*axis]);
        factors.chain(rest.iter().copied()).collect()
    }

    /// The columns of the first metrics, each with its heading and its rows: the shares alone, and then the total effects.
    fn columns(
        &self,
        most: usize,
        heading: impl Fn(usize) -> String,
    ) -> Vec<(String, Vec<Estimate>)> {
        let mut columns = Vec::new();
        for (figure, own) in self.metrics.iter().take(most) {
            let (name, rest) = (heading(*figure), own.alone[self.factors.len()]);
            let mut alone = Vec::from_iter(self.factors.iter().map(|(at, _)| own.alone[*at]));
            match own.noise.filter(|_| self.has_noise()) {
                Some(noise) => {
                    let mean = rest
                        .mean
                        .zip(noise.mean)
                        .map(|(rest, noise)| (rest - noise).max(0.0));
                    alone.extend([
                        Estimate {
                            mean,
                            ..Estimate::default()
                        },
                        noise,
                    ]);
                }
                None => alone.push(rest),
            }
            let rows = alone.len();
            columns.push((format!("{name}, alone"), alone));
            if !own.totals.is_empty() {
                let mut totals = Vec::from_iter(self.factors.iter().map(|(at, _)| own.totals[*at]));
                totals.resize(rows, Estimate::default());
                columns.push((format!("{name}, total"), totals));
            }
        }
        columns
    }

    fn method(&self) -> String {
        let method = if self.record.design.is_sampled {
            "First-order Sobol indices"
        } else {
            "Analysis of variance"
        };
        match self.metrics.first() {
            Some((_, own)) if own.alone[0].low.is_some() => {
                format!("{method}, with 95 % intervals")
            }
            _ => format!("{method}; intervals need at least two runs of each cell"),
        }
    }

    /// What the totals mean or why there are none, and which factors matter only together.
    fn remarks(&self, axes: &[String]) -> Vec<String> {
        let mut remarks = vec![if self.has_totals() {
            "A total also has the interactions of its factor.".to_owned()
        } else {
            "Total effects need every combination of values, as in a grid.".to_owned()
        }];
        for (figure, own) in self.metrics.iter().take(MAX_METRICS) {
            let name = heading(self.record, *figure);
            let joint = self.factors.iter().filter(|(at, _)| {
                let least = own.totals.get(*at).and_then(|total| total.low);
                least
                    >= own.alone[*at]
                        .mean
                        .map(|alone| MIN_TOTAL.max(MIN_TOTAL_FACTOR * alone))
            });
            let joint = Vec::from_iter(joint.map(|(_, axis)| &axes[*axis]));
            if let Some(factors) = quoted(&joint, usize::MAX) {
                let verb = if joint.len() > 1 { "matter" } else { "matters" };
                remarks.push(format!(
                    "For `{name}`, {factors} {verb} mainly together with other factors."
                ));
            }
            if own.is_of_ranks {
                remarks.push(format!(
                    "The shares of `{name}` are those of its ranks, as some runs do not recover."
                ));
            }
        }
        remarks
    }

    fn write(&self, doc: &mut Document) {
        if !self.metrics.is_empty() {
            doc.section("effects", TITLE);
            let axes = Names::stated(self.outline, self.record).axes;
            let names = self.names(&axes);
            let mut table = Table::of(0..names.len())
                .id("effects-table")
                .column("factor", |row| names[row]);
            for (name, shares) in self.columns(MAX_METRICS, |figure| {
                heading(self.record, figure).to_owned()
            }) {
                table = table.column(&broken(&name, HEADING_WIDTH), |row| text(shares[row]));
            }
            table.in_blocks().write(doc);
            doc.note(&format!(
                "{}. {}",
                self.method(),
                self.remarks(&axes).join(" ")
            ));
            doc.more(self.metrics.len(), MAX_METRICS, "in effects.csv");
        }
        if let Some(names) = quoted(
            self.unknown.iter().map(|at| &self.record.figures[*at].name),
            MAX_METRICS,
        ) {
            doc.note(&format!(
                "It is not known which factors matter for a metric that is constant, or that some runs lack: {names}."
            ));
        }
    }

    /// A row for each metric and factor, and one for the rest of each metric.
    pub(super) fn data(&self) -> DataTable<'a, DataRow> {
        let (outline, record) = (self.outline, self.record);
        let rows = self.factors.iter().map(|(at, axis)| (*at, Some(*axis)));
        let rows = Vec::from_iter(rows.chain([(self.factors.len(), None)]));
        let known = iproduct!(&self.metrics, &rows).map(|((figure, own), (at, axis))| {
            let total = own.totals.get(*at).copied().unwrap_or_default();
            (
                *figure,
                *axis,
                [own.alone[*at], total, own.noise.unwrap_or_default()],
            )
        });
        let unknown = iproduct!(&self.unknown, &rows)
            .map(|(figure, (_, axis))| (*figure, *axis, Default::default()));
        let method = if record.design.is_sampled {
            "sobol"
        } else {
            "anova"
        };
        DataTable::of(known.chain(unknown))
            .text("metric", |(figure, ..)| &record.figures[figure].name)
            .text("factor", |(_, axis, _)| {
                axis.map_or(REST, |axis| &outline.axes[axis].path)
            })
            .estimate("share", |(.., [alone, ..])| alone)
            .text("method", |_| method)
            .number("total", |(.., [_, total, _])| total.mean)
            .number("total_low", |(.., [_, total, _])| total.low)
            .number("total_high", |(.., [_, total, _])| total.high)
            .number("noise", |(.., [.., noise])| noise.mean)
    }

    pub(super) fn picture(&self) -> Option<Picture> {
        self.metrics.first()?;
        let interval = |(row, share): (usize, &Estimate)| {
            let color = if row < self.factors.len() {
                Color::Blue
            } else {
                Color::Grey
            };
            Interval::of(*share, format!("{:.2}", share.mean?), color)
        };
        let most = MAX_METRICS / (1 + usize::from(self.has_totals()));
        let columns = self.columns(most, |figure| {
            words::heading(&metric_words(self.record, figure))
        });
        let columns = columns.into_iter().map(|(name, shares)| Column {
            name,
            axis: Axis::linear(ValueFormat::Count, 0.0, 1.0),
            target: None,
            cells: shares.iter().enumerate().map(interval).collect(),
        });
        let factors = factor_words(self.outline, self.record);
        let rows = self
            .names(&factors)
            .into_iter()
            .map(|name| (name.to_owned(), None));
        let totals = only_if(self.has_totals(), "total: with its interactions");
        let more = only_if(self.metrics.len() > most, "more metrics in effects.csv");
        let about = joined(&[&*self.method(), totals, more], " · ");
        let body = Body::intervals(rows, columns.collect());
        Some(Picture::new("effects", TITLE, &about, body).with_source(&self.outline.name))
    }

    pub(super) fn for_paper(&self) -> PaperTable {
        let columns = self.columns(usize::MAX, |figure| metric_words(self.record, figure));
        let columns = (columns.into_iter())
            .map(|(name, shares)| PaperColumn::of_texts(&name, shares.into_iter().map(text)));
        let factors = factor_words(self.outline, self.record);
        PaperTable {
            caption: format!("{TITLE}, in {}. {}.", self.outline.name, self.method()),
            names: vec![PaperColumn::of_texts("factor", self.names(&factors))],
            span: String::new(),
            figures: columns.collect(),
        }
    }
}

/// `0.42 (0.38 to 0.46)`; empty without a share.
fn text(share: Estimate) -> String {
    let ends = share
        .low
        .zip(share.high)
        .map(|(low, high)| format!(" ({low:.2} to {high:.2})"));
    let text = share
        .mean
        .map(|mean| format!("{mean:.2}{}", ends.unwrap_or_default()));
    text.unwrap_or_default()
}
