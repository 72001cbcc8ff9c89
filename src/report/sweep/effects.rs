//! Which factors of a sweep matter, as a table, a file and a chart.

use super::chart::words;
use super::choice::in_order;
use super::names::{Names, factor_words, heading, metric_words};
use crate::media::chart::picture::{Body, Column, Interval, Picture};
use crate::media::chart::plot::{Axis, Color, ValueFormat};
use crate::media::data::DataTable;
use crate::media::document::{Document, Table};
use crate::media::latex::{PaperColumn, PaperTable};
use crate::units::{joined, only_if, quoted};
use crate::words::shorten::broken;
use itertools::{Itertools, iproduct};
use study::internal::{Effects, NoEffects, SweepDesign};
use study::record::Estimate;
use study::sweep::{Outline, SweepRecord};

const TITLE: &str = "Share of the variance that each factor explains alone";
/// The name of the last row.
const REST: &str = "interactions and noise";
/// Further metrics are only in the file.
const MAX_METRICS: usize = 6;
/// The width of a share with its interval.
const HEADING_WIDTH: usize = 19;

/// The share of each factor in the variance of the main metrics.
pub(super) struct EffectTable<'a> {
    outline: &'a Outline,
    record: &'a SweepRecord,
    /// The axis of each row; `None` for the rest. The factor with the largest share of the first metric is first.
    rows: Vec<Option<usize>>,
    /// The position of each metric, and its shares by row.
    columns: Vec<(usize, Vec<Estimate>)>,
    /// The metrics without shares.
    unknown: Vec<usize>,
}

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
        let shares = order[..main].iter().map(|&figure| {
            effects
                .shares(record, figure)
                .map(|shares| (figure, shares))
                .ok_or(figure)
        });
        let (mut columns, unknown): (Vec<_>, Vec<usize>) = shares.partition_result();
        let share = |at: &usize| {
            columns
                .first()
                .and_then(|(_, shares)| shares[*at].mean)
                .unwrap_or(0.0)
        };
        let factors = (0..effects.axes.len()).sorted_by(|a, b| share(b).total_cmp(&share(a)));
        let order = Vec::from_iter(factors.chain([effects.axes.len()]));
        for (_, shares) in &mut columns {
            *shares = order.iter().map(|at| shares[*at]).collect();
        }
        let rows = order
            .iter()
            .map(|at| effects.axes.get(*at).copied())
            .collect();
        Ok(Self {
            outline,
            record,
            rows,
            columns,
            unknown,
        })
    }

    fn shown(&self) -> &[(usize, Vec<Estimate>)] {
        &self.columns[..self.columns.len().min(MAX_METRICS)]
    }

    /// The names of the rows, given those of the axes.
    fn names<'n>(&self, axes: &'n [String]) -> Vec<&'n str> {
        self.rows
            .iter()
            .map(|axis| axis.map_or(REST, |axis| &axes[axis]))
            .collect()
    }

    fn method(&self) -> String {
        let method = if SweepDesign::of(self.record).is_sampled {
            "First-order Sobol indices"
        } else {
            "Analysis of variance"
        };
        match self.columns.first() {
            Some((_, shares)) if shares[0].low.is_some() => {
                format!("{method}, with 95 % intervals")
            }
            _ => format!("{method}; intervals need at least two runs of each cell"),
        }
    }

    fn write(&self, doc: &mut Document) {
        if !self.columns.is_empty() {
            doc.section("effects", TITLE);
            let axes = Names::stated(self.outline, self.record).axes;
            let names = self.names(&axes);
            let mut table = Table::of(0..names.len())
                .id("effects-table")
                .column("factor", |row| names[row]);
            for (figure, shares) in self.shown() {
                table = table.column(
                    &broken(heading(self.record, *figure), HEADING_WIDTH),
                    |row| text(shares[row]),
                );
            }
            table.in_blocks().write(doc);
            doc.note(&format!("{}.", self.method()));
            doc.more(self.columns.len(), MAX_METRICS, "in effects.csv");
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

    /// A row for each metric and factor.
    pub(super) fn data(&self) -> DataTable<'a, (usize, Option<usize>, Estimate)> {
        let (outline, record) = (self.outline, self.record);
        let known = self.columns.iter().flat_map(|(figure, shares)| {
            self.rows
                .iter()
                .zip(shares)
                .map(|(axis, share)| (*figure, *axis, *share))
        });
        let unknown = iproduct!(&self.unknown, &self.rows)
            .map(|(figure, axis)| (*figure, *axis, Estimate::default()));
        let method = if SweepDesign::of(record).is_sampled {
            "sobol"
        } else {
            "anova"
        };
        DataTable::of(known.chain(unknown))
            .text("metric", |(figure, ..)| &record.figures[figure].name)
            .text("factor", |(_, axis, _)| {
                axis.map_or(REST, |axis| &outline.axes[axis].path)
            })
            .estimate("share", |(.., share)| share)
            .text("method", |_| method)
    }

    pub(super) fn picture(&self) -> Option<Picture> {
        self.columns.first()?;
        let interval = |(axis, share): (&Option<usize>, &Estimate)| {
            Interval::of(
                *share,
                format!("{:.2}", share.mean?),
                axis.map_or(Color::Grey, |_| Color::Blue),
            )
        };
        let columns = self.shown().iter().map(|(figure, shares)| Column {
            name: words::heading(&metric_words(self.record, *figure)),
            axis: Axis::linear(ValueFormat::Count, 0.0, 1.0),
            target: None,
            cells: self.rows.iter().zip(shares).map(interval).collect(),
        });
        let factors = factor_words(self.outline, self.record);
        let rows = self
            .names(&factors)
            .into_iter()
            .map(|name| (name.to_owned(), None));
        let more = only_if(
            self.columns.len() > MAX_METRICS,
            "more metrics in effects.csv",
        );
        let about = joined(&[&*self.method(), more], " · ");
        let body = Body::intervals(rows, columns.collect());
        Some(Picture::new("effects", TITLE, &about, body).with_source(&self.outline.name))
    }

    pub(super) fn for_paper(&self) -> PaperTable {
        let columns = self.columns.iter().map(|(figure, shares)| {
            PaperColumn::of_texts(
                &metric_words(self.record, *figure),
                shares.iter().map(|share| text(*share)),
            )
        });
        PaperTable {
            caption: format!("{TITLE}, in {}. {}.", self.outline.name, self.method()),
            names: vec![PaperColumn::of_texts(
                "factor",
                self.names(&factor_words(self.outline, self.record)),
            )],
            span: String::new(),
            figures: columns.collect(),
        }
    }
}

/// `0.42 (0.38 to 0.46)`.
fn text(share: Estimate) -> String {
    let ends = share
        .low
        .zip(share.high)
        .map(|(low, high)| format!(" ({low:.2} to {high:.2})"));
    format!(
        "{:.2}{}",
        share.mean.unwrap_or(f64::NAN),
        ends.unwrap_or_default()
    )
}
