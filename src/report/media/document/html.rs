//! Writes a document as an HTML report. Its head has the facts, what stands before the first section, and the warnings.

use super::table::{Cell, Column, Grid};
use super::{Block, Document, Media, Role, Text};
use crate::html::plot::Plots;
use crate::html::shell::{Section, page};
use crate::html::{About, command, picture, prose, source};
use crate::style::Tone;
use crate::words::capital;
use maud::{Html, html};

/// Tables with more rows than this have a search field.
const MANY_ROWS: usize = 12;

impl Document {
    /// One HTML page that works offline.
    pub fn html(&self, about: &About) -> String {
        let (mut title, mut facts, mut warnings) = ("", Vec::new(), Vec::new());
        let mut body = Vec::new();
        for block in self.shown(Media::HTML) {
            match text_of(block).map(|text| (&text.role, text)) {
                Some((Role::Title, text)) => title = &text.words,
                Some((Role::Facts, text)) => facts.extend(text.words.split(" · ")),
                Some((Role::Warning, _)) => warnings.push(block),
                _ => body.push(block),
            }
        }
        let (mut plots, mut head, mut sections) = (Plots::default(), html! {}, Vec::new());
        for part in body.chunk_by(|_, next| section_of(next).is_none()) {
            match section_of(part[0]) {
                Some((id, name)) => {
                    sections.push(Section::new(id, name, draw(&part[1..], &mut plots)))
                }
                None => head = draw(part, &mut plots),
            }
        }
        let head = html! {
            @if !facts.is_empty() { div.facts { @for fact in facts { span { (fact) } } } }
            (head)
            (draw(&warnings, &mut plots))
        };
        sections.extend(about.sources(None));
        page(&about.title(title), &head, &sections, &plots)
    }

    /// A document without pictures, as a part of a report that has its own layout.
    pub fn markup(&self) -> Html {
        draw(&self.shown(Media::HTML), &mut Plots::default())
    }
}

fn text_of(block: &Block) -> Option<&Text> {
    match block {
        Block::Text(text) => Some(text),
        _ => None,
    }
}

fn section_of(block: &Block) -> Option<(&'static str, &str)> {
    let text = text_of(block)?;
    match text.role {
        Role::Section(id) => Some((id, &text.words)),
        _ => None,
    }
}

fn item_of(block: &Block) -> Option<&Text> {
    text_of(block).filter(|text| text.role == Role::Item)
}

fn is_verdict(block: &Block) -> bool {
    text_of(block).is_some_and(|text| matches!(text.role, Role::Verdict(_)))
}

fn draw(mut blocks: &[&Block], plots: &mut Plots) -> Html {
    let mut all = String::new();
    while !blocks.is_empty() {
        let (markup, used) = first(blocks, plots);
        all += &markup.into_string();
        blocks = &blocks[used..];
    }
    Html::from_already_escaped(all)
}

/// The first block with those that belong to it, and their number.
fn first(blocks: &[&Block], plots: &mut Plots) -> (Html, usize) {
    let markup = match blocks {
        [Block::Text(name), next, ..] if name.role == Role::Heading && is_verdict(next) => {
            let (markup, used) = verdict(Some(&name.words), &blocks[1..], plots);
            return (markup, used + 1);
        }
        [block, ..] if is_verdict(block) => return verdict(None, blocks, plots),
        [block, ..] if item_of(block).is_some() => {
            let items = Vec::from_iter(blocks.iter().map_while(|block| item_of(block)));
            return (list(&items), items.len());
        }
        [Block::Fold(label), rest @ ..] => {
            let folded = html! { details { summary { (label) } (draw(rest, plots)) } };
            return (folded, blocks.len());
        }
        [Block::Text(text), ..] => match text.role {
            Role::Heading => html! { h3 { (text.words) } },
            Role::Note => html! { p.about { (prose(text.without_bullet())) } },
            Role::Warning => html! { p.note.bad[text.tone == Tone::Bad] { (prose(&text.words)) } },
            Role::Command => command(&text.words),
            _ => html! { p { (prose(&text.words)) } },
        },
        [Block::Table(grid), ..] => table(grid),
        [Block::Html(markup), ..] => markup.clone(),
        [Block::Pictures(pictures), ..] => picture::draw(pictures, plots),
        [Block::File(name, text), ..] => source::file(name, text),
        [Block::Drawing(lines), ..] => html! { pre { (lines) } },
        [Block::Gap | Block::Mermaid(_), ..] | [] => html! {},
    };
    (markup, 1)
}

/// The box of the verdict with which these blocks begin, and the number of blocks in it.
fn verdict(name: Option<&str>, blocks: &[&Block], plots: &mut Plots) -> (Html, usize) {
    let is_inside = |block: &&&Block| item_of(block).is_some() || matches!(block, Block::Fold(_));
    let used = 1 + blocks[1..].iter().take_while(is_inside).count();
    let markup = html! { @if let Some(text) = text_of(blocks[0]) {
        div.verdict.(text.tone.class()) {
            strong { @match name {
                Some(name) => { (name) ": " (prose(&text.words)) },
                None => (prose(&capital(&text.words))),
            } }
            (draw(&blocks[1..used], plots))
        }
    } };
    (markup, used)
}

fn list(mut items: &[&Text]) -> Html {
    let mut lines = Vec::new();
    while let [item, rest @ ..] = items {
        let below = rest.iter().take_while(|it| it.indent > item.indent).count();
        let class = Some(item.tone.class()).filter(|class| !class.is_empty());
        lines.push(html! { li class=[class] { (prose(&item.words)) @if below > 0 { (list(&rest[..below])) } } });
        items = &rest[below..];
    }
    html! { ul { @for line in lines { (line) } } }
}

/// A table that can be sorted; nothing if it has no rows.
pub(super) fn table(grid: &Grid) -> Html {
    let grid = grid.part(Media::HTML);
    let id = Some(&grid.id).filter(|id| !id.is_empty());
    let has_figures = |column: &Column| column.cells.iter().any(|cell| cell.value.is_some());
    let columns = Vec::from_iter(grid.columns.iter().map(|it| (it, has_figures(it))));
    html! {
        @if grid.rows.len() > MANY_ROWS && id.is_some() {
            div.controls { label { "show rows with " input type="search" data-filter=[id] placeholder="words"; } }
        }
        @if !grid.rows.is_empty() {
            div.scroll { table.sorts id=[id] {
                thead { tr { @for &(column, has_figures) in &columns {
                    @let hint = Some(&column.about).filter(|about| has_figures && !about.is_empty());
                    th.n[has_figures] scope="col" aria-sort="none" title=[hint] {
                        button type="button" { (column.name()) }
                    }
                } } }
                tbody { @for row in 0..grid.rows.len() { tr {
                    @for (at, &(column, has_figures)) in columns.iter().enumerate() {
                        @let cell = &column.cells[row];
                        @if has_figures {
                            td.n.(cell.tone.class()) data-v=[cell.value.filter(|it| it.is_finite())] { (content(cell)) }
                        } @else if at == 0 {
                            th scope="row" { (content(cell)) }
                        } @else {
                            td.(cell.tone.class()) { (content(cell)) }
                        }
                    }
                } } }
            } }
        }
    }
}

fn content(cell: &Cell) -> Html {
    html! {
        @if cell.is_command { (source::copied(&cell.text)) } @else { (prose(&cell.text)) }
        @if let Some(interval) = &cell.interval { small { " " (interval) } }
    }
}
