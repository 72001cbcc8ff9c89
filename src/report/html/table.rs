//! Tables that can be sorted: each cell shows a figure in readable form, and has the exact value for sorting.

use super::value_format::ValueFormat;
use crate::style::Tone;
use maud::{Markup, Render, html};
use study::record::Estimate;

/// Tables with more rows than this have a search field.
const MANY: usize = 12;

/// A table with a row for each `R`.
pub(crate) struct HtmlTable<R> {
    rows: Vec<R>,
    columns: Vec<Column>,
}

struct Column {
    heading: String,
    /// What the figures of the column mean, if the heading does not say it. `None` for a column of text.
    help: Option<String>,
    cells: Vec<Cell>,
}

/// The content of a cell, and the value by which it is sorted.
#[derive(Clone, Debug)]
pub(crate) struct Cell {
    shown: Markup,
    value: Option<f64>,
    class: &'static str,
}

impl Cell {
    /// A text or markup, which is sorted by this value.
    pub(crate) fn labelled(shown: impl Render, value: Option<f64>) -> Self {
        Self {
            shown: shown.render(),
            value: value.filter(|value| value.is_finite()),
            class: "",
        }
    }

    pub(crate) fn number(format: ValueFormat, value: Option<f64>) -> Self {
        Self::labelled(format.text(value.unwrap_or(f64::NAN)), value)
    }

    /// A figure in a format of its own.
    pub(crate) fn written(format: fn(f64) -> String, value: f64) -> Self {
        Self::labelled(format(value), Some(value))
    }

    pub(crate) fn count(n: u64) -> Self {
        Self::labelled(crate::units::count(n), Some(n as f64))
    }

    /// A figure with half of its interval. It has enough digits to see on which side of an objective it is.
    pub(crate) fn estimate(format: ValueFormat, value: &Estimate, objective: Option<f64>) -> Self {
        let half = value.half_width().filter(|half| *half > 0.0);
        let shown = html! {
            (format.beside(value.mean.unwrap_or(f64::NAN), objective))
            @if let Some(half) = half { small { " ± " (format.width(half)) } }
        };
        Self::labelled(shown, value.mean)
    }

    pub(crate) fn toned(self, tone: Tone) -> Self {
        let class = tone.class();
        Self { class, ..self }
    }

    /// The cell, marked as bad if `bad` is set.
    pub(crate) fn bad_if(self, bad: bool) -> Self {
        if bad { self.toned(Tone::Bad) } else { self }
    }
}

impl<R: Copy> HtmlTable<R> {
    /// A table without columns.
    pub(crate) fn of(rows: impl IntoIterator<Item = R>) -> Self {
        let (rows, columns) = (rows.into_iter().collect(), Vec::new());
        Self { rows, columns }
    }

    /// Adds a column of text or markup.
    pub(crate) fn words<T: Render>(self, heading: &str, of: impl Fn(R) -> T) -> Self {
        self.column(heading, None, &|row| Cell::labelled(of(row), None))
    }

    /// Adds a column of figures; `help` explains them if the heading does not.
    pub(crate) fn figures(self, heading: &str, help: &str, of: impl Fn(R) -> Cell) -> Self {
        self.column(heading, Some(help), &of)
    }

    /// Adds a column of figures if it has `help`, otherwise one of text.
    pub(crate) fn column(mut self, name: &str, help: Option<&str>, of: &dyn Fn(R) -> Cell) -> Self {
        self.columns.push(Column {
            heading: name.to_owned(),
            help: help.map(str::to_owned),
            cells: self.rows.iter().copied().map(of).collect(),
        });
        self
    }

    /// Nothing if there are no rows. `id` is unique on the page, and consists of letters, digits and `-`.
    pub(crate) fn draw(&self, id: &str) -> Markup {
        html! { @if !self.rows.is_empty() { (draw(id, self.rows.len(), &self.columns)) } }
    }
}

fn draw(id: &str, rows: usize, columns: &[Column]) -> Markup {
    html! {
        @if rows > MANY {
            div.controls { label { "show rows with " input type="search" data-filter=(id) placeholder="words"; } }
        }
        div.scroll { table.sorts id=(id) {
            thead { tr { @for Column { heading, help, .. } in columns {
                th.n[help.is_some()] scope="col" aria-sort="none" title=[help.as_ref().filter(|help| !help.is_empty())] {
                    button type="button" { (heading) }
                }
            } } }
            tbody { @for row in 0..rows { tr { @for (at, column) in columns.iter().enumerate() {
                @let cell = &column.cells[row];
                @if column.help.is_some() { td.n.(cell.class) data-v=[cell.value] { (cell.shown) } }
                @else if at == 0 { th scope="row" { (cell.shown) } }
                @else { td.(cell.class) { (cell.shown) } }
            } } } }
        } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_has_a_sort_value_unless_it_is_empty() {
        let estimate = Estimate {
            mean: Some(1500.0),
            low: Some(1400.0),
            high: Some(1600.0),
        };
        let table = HtmlTable::of([("a<b", estimate), ("b", Estimate::default())])
            .words("name", |(name, _)| name)
            .figures("p99", "of successes", |(_, value)| {
                Cell::estimate(ValueFormat::Milliseconds, &value, None)
            });
        let text = table.draw("t").into_string();
        assert!(text.contains("<th scope=\"row\">a&lt;b</th>"), "{text}");
        assert!(text.contains("data-v=\"1500\""), "{text}");
        assert_eq!(text.matches("data-v").count(), 1, "{text}");
        assert!(text.contains("1.5 s<small> ± 100 ms</small>"), "{text}");
    }
}
