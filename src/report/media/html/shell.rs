//! The frame of every report: one file that loads nothing, and whose policy forbids it to.

use super::plot::Plots;
use crate::chart::plot::Color;
use maud::{DOCTYPE, Html, html};

pub const STYLE: &str = include_str!("assets/style.css");

/// The modules for charts and tables, each after those that it imports. No two modules declare the same name.
const SHARED: [&str; 7] = [
    include_str!("assets/dom.js"),
    include_str!("assets/theme.js"),
    include_str!("assets/figures.js"),
    include_str!("assets/axes.js"),
    include_str!("assets/tables.js"),
    include_str!("assets/curves.js"),
    include_str!("assets/charts.js"),
];
const MAIN: &str = include_str!("assets/report.js");

/// Forbids to load anything, whatever the page contains.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; \
                      img-src data:; base-uri 'none'; form-action 'none'";

/// A section of a page, with a link at the top of the page.
pub struct Section {
    /// Unique on the page: letters, digits and `-`.
    pub(crate) id: &'static str,
    pub(crate) title: String,
    pub(crate) body: Html,
}

impl Section {
    pub fn new(id: &'static str, title: impl Into<String>, body: Html) -> Self {
        Self {
            id,
            title: title.into(),
            body,
        }
    }
}

/// The modules that other pages can build on, as one.
pub fn shared_script() -> String {
    SHARED.map(code).concat()
}

/// The style of reports, with the colours of their charts.
pub fn shared_style() -> String {
    STYLE.to_owned() + &Color::style_sheet()
}

pub fn script() -> String {
    shared_script() + &code(MAIN)
}

/// A module without its imports, its lines of comment and its indentation.
fn code(module: &str) -> String {
    const LEFT_OUT: [&str; 4] = ["import ", "//", "/**", "*"];
    let is_code =
        |line: &&str| !line.is_empty() && !LEFT_OUT.iter().any(|start| line.starts_with(start));
    let lines = module.lines().map(str::trim).filter(is_code);
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// The whole file.
pub fn page(title: &str, head: &Html, sections: &[Section], plots: &Plots) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(POLICY);
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="generator" content=(concat!("stormglass ", env!("CARGO_PKG_VERSION")));
                title { (title) }
                link rel="icon" href="data:,";
                style { (Html::from_already_escaped(shared_style())) }
            }
            body {
                header.top { h1 { (title) } (head) }
                nav aria-label="sections" { div {
                    @for section in sections { a href=(format!("#{}", section.id)) { (section.title) } }
                    button #theme type="button" title="light or dark" { "light/dark" }
                } }
                main { @for section in sections {
                    section id=(section.id) {
                        h2 { (section.title) }
                        (section.body)
                    }
                } }
                footer { "Made by stormglass " (env!("CARGO_PKG_VERSION"))
                    ". This file is self-contained and works offline." }
                script #data type="application/json" { (Html::from_already_escaped(plots.data())) }
                script type="module" { (Html::from_already_escaped(script())) }
            }
        }
    };
    page.into_string()
}
