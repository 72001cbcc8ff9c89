//! Tables of figures for a paper, as LaTeX with the package `booktabs`. Users' text stays text.

use crate::units::column::ColumnFormat;
use crate::units::only_if;
use crate::words::shorten::{broken, clean};
use itertools::{Itertools, chain};
use study::Unit;
use study::record::Estimate;

/// A table cannot be broken across pages, so one with more rows or more columns of figures becomes several.
const MAX_ROWS: usize = 40;
const MAX_COLUMNS: usize = 4;
/// About the letters of a figure with its interval.
const HEADING_WIDTH: usize = 14;
/// In points: a column of a paper, and both columns.
const COLUMN_WIDTH: f64 = 241.0;
const PAGE_WIDTH: f64 = 490.0;
/// The commands of the Greek letters from α on. The omicron and some capitals look like Latin letters, and have none.
const GREEK: &str = "alpha beta gamma delta epsilon zeta eta theta iota kappa lambda mu nu xi o pi rho varsigma sigma tau upsilon phi chi psi omega";
const GREEK_CAPITALS: &str =
    "A B Gamma Delta E Z H Theta I K Lambda M N Xi O Pi P S Sigma T Upsilon Phi X Psi Omega";

/// What `--format latex` prints.
pub struct Latex {
    /// One table or more. Those that are too wide for a column are a `table*`.
    pub text: String,
    /// What the summary would warn of.
    pub warnings: Vec<String>,
}

/// Columns that name the rows, and then columns of figures.
pub struct PaperTable {
    pub caption: String,
    pub names: Vec<PaperColumn>,
    /// A heading above all columns of figures; it may be empty.
    pub span: String,
    pub figures: Vec<PaperColumn>,
}

pub struct PaperColumn {
    pub(crate) heading: String,
    /// It stands below the heading, unless it is empty.
    pub(crate) unit: &'static str,
    pub cells: Vec<String>,
}

impl PaperColumn {
    pub fn of_texts(heading: &str, cells: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self {
            heading: heading.to_owned(),
            unit: "",
            cells: cells.into_iter().map(Into::into).collect(),
        }
    }

    pub fn of_estimates(heading: &str, unit: Unit, all: &[Estimate]) -> Self {
        Self::in_format(
            heading,
            ColumnFormat::of(unit, all.iter().map(|it| (*it, None))),
            all,
        )
    }

    /// The same with a unit that other columns have, too.
    pub fn in_format(heading: &str, format: ColumnFormat, all: &[Estimate]) -> Self {
        let (format, unit) = format.bare();
        // A label of the user may have the unit already.
        let heading = heading
            .strip_suffix(&format!(" ({unit})"))
            .unwrap_or(heading);
        Self {
            unit,
            ..Self::of_texts(heading, all.iter().map(|it| format.estimate(*it, None)))
        }
    }
}

impl Latex {
    pub fn of(tables: &[PaperTable], mut warnings: Vec<String>) -> Self {
        let mut text = "% It needs \\usepackage{booktabs}.\n".to_owned();
        let (name, mut number) = (tables.first().map_or(String::new(), PaperTable::label), 0);
        for table in tables {
            let rows =
                Vec::from_iter(0..table.figures.first().map_or(0, |column| column.cells.len()));
            let fits = |count: &usize| {
                table
                    .figures
                    .chunks(*count)
                    .all(|part| table.width(part) <= PAGE_WIDTH)
            };
            let columns = (1..=MAX_COLUMNS).rev().find(fits).unwrap_or(1);
            for (figures, rows) in table
                .figures
                .chunks(columns)
                .cartesian_product(rows.chunks(MAX_ROWS))
            {
                number += 1;
                text += &table.part(figures, rows, &format!("tab:{name}-{number}"));
            }
        }
        // pdfLaTeX knows the Latin letters up to here, and the usual punctuation.
        let is_unknown = |letter: &char| *letter > 'ž' && !"—‘’“”…".contains(*letter);
        if let Some(letter) = text.chars().find(is_unknown) {
            warnings.push(format!("pdfLaTeX cannot print `{letter}`; use XeLaTeX or LuaLaTeX with a font that has it, or other labels"));
        }
        Self { text, warnings }
    }
}

impl PaperColumn {
    /// In points, with its margins; a little more than Computer Modern needs at 9 pt.
    fn width(&self) -> f64 {
        let (heading, unit) = (
            broken(&clean(&self.heading), HEADING_WIDTH),
            format!("({})", self.unit),
        );
        let texts = chain!(
            heading.lines(),
            [&*unit],
            self.cells.iter().map(String::as_str)
        );
        12.0 + texts.map(text_width).fold(0.0, f64::max)
    }
}

fn text_width(text: &str) -> f64 {
    let widths = text.chars().map(|letter| match letter {
        ' ' | '.' | ',' | '(' | ')' | 'i' | 'l' | 't' | 'f' | 'r' | 's' => 3.7,
        'm' | 'w' => 7.8,
        '0'..='9' => 4.7,
        'a'..='z' | '/' | '-' | '_' => 5.2,
        _ => 8.5,
    });
    widths.sum()
}

impl PaperTable {
    /// The words of its title, as a label may have them.
    fn label(&self) -> String {
        let title = self
            .caption
            .split(". ")
            .next()
            .unwrap_or_default()
            .to_lowercase();
        let words = title.split(|letter: char| !letter.is_ascii_alphanumeric());
        words.filter(|word| !word.is_empty()).join("-")
    }

    fn width(&self, figures: &[PaperColumn]) -> f64 {
        let [names, figures] =
            [&self.names[..], figures].map(|all| all.iter().map(PaperColumn::width).sum::<f64>());
        names + figures.max(12.0 + text_width(&self.span))
    }

    fn part(&self, figures: &[PaperColumn], rows: &[usize], label: &str) -> String {
        let kind = if self.width(figures) <= COLUMN_WIDTH {
            "table"
        } else {
            "table*"
        };
        let columns = Vec::from_iter(chain(&self.names, figures));
        let (names, count) = (self.names.len(), figures.len());
        let span = format!(
            "    {}\\multicolumn{{{count}}}{{c}}{{{}}} \\\\\n    \\cmidrule(lr){{{}-{}}}\n",
            "& ".repeat(names),
            escaped(&self.span),
            names + 1,
            names + count
        );
        let units = columns.iter().map(|column| {
            only_if(
                !column.unit.is_empty(),
                format!("({})", escaped(column.unit)),
            )
        });
        let head = [
            only_if(!self.span.is_empty(), span),
            row(columns.iter().map(|column| heading(&column.heading))),
            only_if(
                figures.iter().any(|column| !column.unit.is_empty()),
                row(units),
            ),
        ];
        let body = rows
            .iter()
            .map(|at| row(columns.iter().map(|column| escaped(&column.cells[*at]))));
        format!(
            "\\begin{{{kind}}}\n  \\centering\n  \\small\n  \\caption{{{}}}\n  \\label{{{label}}}\n  \\smallskip\n  \\begin{{tabular}}{{{}{}}}\n    \\toprule\n{}    \\midrule\n{}    \
             \\bottomrule\n  \\end{{tabular}}\n\\end{{{kind}}}\n",
            escaped(&self.caption),
            "l".repeat(names),
            "r".repeat(count),
            head.concat(),
            String::from_iter(body)
        )
    }
}

fn row(mut cells: impl Iterator<Item = String>) -> String {
    format!("    {} \\\\\n", cells.join(" & "))
}

/// A long heading has several lines, so that the table fits the page.
fn heading(text: &str) -> String {
    let lines = Vec::from_iter(broken(&clean(text), HEADING_WIDTH).lines().map(escaped));
    match &lines[..] {
        [] | [_] => escaped(text),
        _ => format!("\\shortstack{{{}}}", lines.join("\\\\")),
    }
}

/// A text that is printed as it is, also with the font encoding OT1.
fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for letter in clean(text).chars() {
        match letter {
            '#' | '$' | '%' | '&' | '_' | '{' | '}' => escaped.extend(['\\', letter]),
            // After the end of a row or a rule, these would begin its argument.
            '[' | '*' if escaped.is_empty() => escaped.extend(['{', '}', letter]),
            '-' if escaped.ends_with('-') => escaped.push_str("{}-"),
            '\\' => escaped.push_str("\\textbackslash{}"),
            '^' => escaped.push_str("\\textasciicircum{}"),
            '~' => escaped.push_str("\\textasciitilde{}"),
            '`' => escaped.push_str("\\textasciigrave{}"),
            '"' => escaped.push_str("\\texttt{\"}"),
            '<' | '>' | '|' => escaped.extend(['$', letter, '$']),
            '±' => escaped.push_str("$\\pm$"),
            'µ' => escaped.push_str("$\\mu$"),
            '×' => escaped.push_str("$\\times$"),
            '→' => escaped.push_str("$\\rightarrow$"),
            '≤' => escaped.push_str("$\\le$"),
            '≥' => escaped.push_str("$\\ge$"),
            '–' => escaped.push_str("--"),
            'α'..='ω' => escaped.push_str(&greek(GREEK, letter as usize - 'α' as usize)),
            'Α'..='Ω' => escaped.push_str(&greek(GREEK_CAPITALS, letter as usize - 'Α' as usize)),
            '−' => escaped.push_str("$-$"),
            other => escaped.push(other),
        }
    }
    escaped
}

fn greek(alphabet: &str, position: usize) -> String {
    match alphabet.split(' ').nth(position).unwrap_or_default() {
        latin if latin.len() == 1 => latin.to_owned(),
        command => format!("$\\{command}$"),
    }
}
