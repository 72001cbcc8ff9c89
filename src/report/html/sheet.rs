//! Tables that can be sorted: each cell shows a figure in readable form, and has the exact value for sorting.

use super::show::ValueFormat;
use maud::{Markup, html};
use study::record::Estimate;

/// Tables with more rows than this have a search field.
const MANY: usize = 12;

/// A table.
pub(crate) struct Sheet {
    id: String,
    heads: Vec<Head>,
    rows: Vec<Vec<Cell>>,
}

struct Head {
    text: String,
    help: String,
    number: bool,
}

/// The content of a cell, and the value by which it is sorted.
#[derive(Clone, Debug)]
pub(crate) struct Cell {
    shown: Markup,
    value: Option<f64>,
    class: &'static str,
}

impl Cell {
    /// A name or a word.
    pub(crate) fn text(text: &str) -> Self {
        Self::markup(html! { (text) })
    }

    /// Any markup, sorted by its text.
    pub(crate) fn markup(shown: Markup) -> Self {
        Self {
            shown,
            value: None,
            class: "",
        }
    }

    /// A figure.
    pub(crate) fn number(show: ValueFormat, value: Option<f64>) -> Self {
        Self::figure(show, value.unwrap_or(f64::NAN), value)
    }

    /// A figure that is shown as it was written in the model or experiment.
    pub(crate) fn labelled(text: &str, value: Option<f64>) -> Self {
        Self {
            shown: html! { (text) },
            value,
            class: "",
        }
    }

    /// A count.
    pub(crate) fn count(n: u64) -> Self {
        Self {
            shown: html! { (crate::units::count(n)) },
            value: Some(n as f64),
            class: "",
        }
    }

    /// A figure with half of its interval.
    pub(crate) fn estimate(show: ValueFormat, value: &Estimate) -> Self {
        Self::beside(show, value, None)
    }

    /// A figure with an objective: it has enough digits to see on which side of the objective it is.
    pub(crate) fn beside(show: ValueFormat, value: &Estimate, objective: Option<f64>) -> Self {
        let half = super::show::half(value).filter(|half| *half > 0.0);
        Self {
            shown: html! {
                (show.beside(value.mean.unwrap_or(f64::NAN), objective))
                @if let Some(half) = half { small { " ± " (show.width(half)) } }
            },
            value: value.mean,
            class: "",
        }
    }

    /// The cell, marked as bad if `bad` is set.
    pub(crate) fn bad_if(self, bad: bool) -> Self {
        Self {
            class: if bad { "bad" } else { self.class },
            ..self
        }
    }

    fn figure(show: ValueFormat, shown: f64, value: Option<f64>) -> Self {
        Self {
            shown: html! { (show.text(shown)) },
            value,
            class: "",
        }
    }
}

impl Sheet {
    /// A table without columns; `id` is unique on the page, and consists of letters, digits and `-`.
    pub(crate) fn new(id: &str) -> Self {
        Self {
            id: id.to_owned(),
            heads: Vec::new(),
            rows: Vec::new(),
        }
    }

    /// Adds a column of text.
    pub(crate) fn words(mut self, head: impl Into<String>) -> Self {
        self.heads.push(Head {
            text: head.into(),
            help: String::new(),
            number: false,
        });
        self
    }

    /// Adds a column of figures; `help` explains them if the heading does not.
    pub(crate) fn figures(mut self, head: impl Into<String>, help: impl Into<String>) -> Self {
        self.heads.push(Head {
            text: head.into(),
            help: help.into(),
            number: true,
        });
        self
    }

    /// Adds a row, with a cell for each column.
    pub(crate) fn row(&mut self, cells: Vec<Cell>) {
        debug_assert_eq!(cells.len(), self.heads.len());
        self.rows.push(cells);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub(crate) fn draw(&self) -> Markup {
        html! {
            @if self.rows.len() > MANY {
                div.controls { label { "show rows with "
                    input type="search" data-filter=(self.id) placeholder="words";
                } }
            }
            div.scroll { table.sorts id=(self.id) {
                thead { tr { @for head in &self.heads {
                    th.n[head.number] scope="col" aria-sort="none"
                        title=[(!head.help.is_empty()).then_some(&head.help)] {
                        button type="button" { (head.text) }
                    }
                } } }
                tbody { @for row in &self.rows { tr {
                    @for (at, (cell, head)) in row.iter().zip(&self.heads).enumerate() {
                        @if at == 0 && !head.number { th scope="row" { (cell.shown) } }
                        @else if head.number { td.n.(cell.class) data-v=[value(cell)] { (cell.shown) } }
                        @else { td.(cell.class) { (cell.shown) } }
                    }
                } } }
            } }
        }
    }
}

fn value(cell: &Cell) -> Option<f64> {
    cell.value.filter(|value| value.is_finite())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_carries_its_figure_and_a_gap_none() {
        let mut sheet = Sheet::new("t").words("name").figures("p99", "of successes");
        let estimate = Estimate {
            mean: Some(1500.0),
            low: Some(1400.0),
            high: Some(1600.0),
        };
        sheet.row(vec![
            Cell::text("a<b"),
            Cell::estimate(ValueFormat::Milliseconds, &estimate),
        ]);
        sheet.row(vec![
            Cell::text("b"),
            Cell::number(ValueFormat::Milliseconds, None),
        ]);
        let text = sheet.draw().into_string();
        assert!(text.contains("<th scope=\"row\">a&lt;b</th>"), "{text}");
        assert!(text.contains("data-v=\"1500\""), "{text}");
        assert_eq!(text.matches("data-v").count(), 1, "{text}");
        assert!(text.contains("1.5 s<small> ± 100 ms</small>"), "{text}");
    }
}
