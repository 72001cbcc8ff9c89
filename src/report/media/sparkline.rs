//! A series in one line of a terminal, and the marks below it.

use crate::style::Style;

const BLOCKS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const ASCII: [char; 8] = ['_', '.', '-', '=', '+', '*', '#', '@'];

/// One value per column, with at most `columns` of them: the `worst` of its windows, or NaN if none has a value.
pub fn fold(series: &[f64], columns: usize, worst: fn(f64, f64) -> f64) -> Vec<f64> {
    let columns = columns.min(series.len());
    let values = (0..columns).map(|column| {
        let from = column * series.len() / columns;
        let to = (column + 1) * series.len() / columns;
        let finite = series[from..to].iter().copied().filter(|v| v.is_finite());
        finite.fold(f64::NAN, worst)
    });
    values.collect()
}

/// The line, from `low` at the bottom to `high` at the top; a space if there is no value.
pub fn line(values: &[f64], (low, high): (f64, f64), style: &Style) -> String {
    let blocks = if style.unicode { BLOCKS } else { ASCII };
    values
        .iter()
        .map(|&value| {
            if !value.is_finite() {
                ' '
            } else if high > low {
                let level = ((value - low) / (high - low) * 8.0).ceil().clamp(1.0, 8.0);
                blocks[level as usize - 1]
            } else {
                blocks[0]
            }
        })
        .collect()
}

/// A mark below the columns that `from..to` of `total` covers; at least one column.
pub fn mark(from: f64, to: f64, total: f64, columns: usize, style: &Style) -> String {
    let place = |t: f64| (t / total * columns as f64).clamp(0.0, columns as f64);
    let start = (place(from).floor() as usize).min(columns.saturating_sub(1));
    let end = (place(to).ceil() as usize).clamp(start + 1, columns.max(start + 1));
    let marks = if style.unicode { "━" } else { "=" }.repeat(end - start);
    format!("{:columns$}", " ".repeat(start) + &marks)
}
