//! A sweep as tables for a paper.

use super::choice::{in_order, recovered};
use super::effects::EffectTable;
use super::names::{Names, factor_words, metric_words};
use super::page::{format_of, same_runs, warnings};
use super::samples::{self, BestCells};
use itertools::Itertools;
use media::latex::{Latex, PaperColumn, PaperTable};
use media::units::{only_if, plural, recovery_time};
use media::words::metric::is_maximum;
use std::collections::BTreeMap;
use study::sweep::{Outline, SweepRecord};

/// The main metrics of the cells, and then the effects. With `figure.lines`, each metric has a table, and each line a column.
pub fn sweep_latex(outline: &Outline, record: &SweepRecord) -> Latex {
    let paper = Paper {
        outline,
        record,
        names: Names::of(outline),
        factors: factor_words(outline, record),
    };
    let (design, (order, main)) = (&record.design, in_order(outline, record));
    let lines = outline
        .axes
        .iter()
        .position(|axis| Some(&axis.path) == design.places[1].as_ref());
    let mut tables = match lines {
        _ if design.is_sampled => {
            let best = BestCells::of(outline, record, record.ranking(outline));
            vec![paper.by_metric(
                &format!("{}, in {}", best.title, outline.name),
                &best.cells,
                &order[..main],
            )]
        }
        Some(lines) => order[..main]
            .iter()
            .map(|figure| paper.by_line(lines, *figure))
            .collect(),
        None => vec![paper.by_metric(
            &outline.name,
            &Vec::from_iter(0..record.results.len()),
            &order[..main],
        )],
    };
    tables.extend(EffectTable::of(outline, record).map(|effects| effects.for_paper()));
    Latex::of(&tables, warnings(outline, record, usize::MAX))
}

struct Paper<'a> {
    outline: &'a Outline,
    record: &'a SweepRecord,
    names: Names,
    factors: Vec<String>,
}

impl Paper<'_> {
    fn by_metric(&self, title: &str, cells: &[usize], figures: &[usize]) -> PaperTable {
        let rows = Vec::from_iter(cells.iter().copied().map(Some));
        let columns = figures
            .iter()
            .map(|&figure| self.column(&metric_words(self.record, figure), figure, &rows, cells));
        PaperTable {
            caption: self.caption(title, figures),
            names: self.name_columns(cells, None),
            span: String::new(),
            figures: columns.collect(),
        }
    }

    fn by_line(&self, lines: usize, figure: usize) -> PaperTable {
        let all = Vec::from_iter(0..self.record.results.len());
        let others = |cell: usize| {
            let axes = (0..self.factors.len()).filter(|axis| *axis != lines);
            Vec::from_iter(axes.map(|axis| self.names.label(cell, axis)))
        };
        let line = |cell: usize| self.names.label(cell, lines);
        let cells = BTreeMap::from_iter(all.iter().map(|&cell| ((others(cell), line(cell)), cell)));
        let rows = Vec::from_iter(all.iter().copied().unique_by(|cell| others(*cell)));
        let columns = all.iter().map(|cell| line(*cell)).unique().map(|value| {
            let own = Vec::from_iter(
                rows.iter()
                    .map(|row| cells.get(&(others(*row), value)).copied()),
            );
            self.column(value, figure, &own, &all)
        });
        let title = format!(
            "{} in {}",
            super::chart::words::heading(&metric_words(self.record, figure)),
            self.outline.name
        );
        PaperTable {
            caption: self.caption(&title, &[figure]),
            names: self.name_columns(&rows, Some(lines)),
            span: self.factors[lines].clone(),
            figures: columns.collect(),
        }
    }

    fn name_columns(&self, cells: &[usize], without: Option<usize>) -> Vec<PaperColumn> {
        let is_sampled = self.record.design.is_sampled;
        let label = |cell: usize, axis: usize| {
            if is_sampled {
                samples::label(self.outline, &self.names, cell, axis)
            } else {
                self.names.label(cell, axis).to_owned()
            }
        };
        let axes = self
            .factors
            .iter()
            .enumerate()
            .filter(|(axis, _)| Some(*axis) != without);
        axes.map(|(axis, name)| {
            PaperColumn::of_texts(name, cells.iter().map(|cell| label(*cell, axis)))
        })
        .collect()
    }

    /// A metric in these rows, in the unit that suits `all` cells of the table.
    fn column(
        &self,
        heading: &str,
        figure: usize,
        rows: &[Option<usize>],
        all: &[usize],
    ) -> PaperColumn {
        let record = self.record;
        let estimates = rows.iter().map(|cell| {
            cell.map(|cell| record.estimate(cell, figure))
                .unwrap_or_default()
        });
        let estimates = Vec::from_iter(estimates);
        let mut column = PaperColumn::in_format(
            heading,
            format_of(record, all.iter().copied(), figure),
            &estimates,
        );
        for ((text, cell), estimate) in column.cells.iter_mut().zip(rows).zip(estimates) {
            let share = cell.and_then(|cell| recovered(record, cell, figure));
            *text = recovery_time(estimate.mean.map(|_| text.clone()), share);
        }
        column
    }

    fn caption(&self, title: &str, figures: &[usize]) -> String {
        let runs = same_runs(self.record).map_or("the runs of each cell".to_owned(), |runs| {
            plural(runs as u64, "run")
        });
        let has_maximum = figures
            .iter()
            .any(|at| is_maximum(&self.record.figures[*at].name));
        let maxima = only_if(
            has_maximum,
            " A maximum is the mean of the maxima of the runs.",
        );
        format!("{title}. Estimates from {runs}, with 95 % confidence intervals.{maxima}")
    }
}
