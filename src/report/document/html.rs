//! Writes a document as an HTML report. Its head has the facts, what stands before the first section, and the warnings.

use super::table::Grid;
use super::{Block, Document, Media, Role, Text};
use crate::html::plot::Plots;
use crate::html::shell::{Section, page};
use crate::html::table::{Cell, HtmlTable};
use crate::html::{About, capital, command, picture, prose, source};
use crate::style::Tone;
use maud::{Markup, html};

impl Document {
    pub(crate) fn html(&self, about: &About) -> String {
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
            div.facts { @for fact in facts { span { (fact) } } }
            (head)
            (draw(&warnings, &mut plots))
        };
        sections.extend(about.sources(None));
        page(&about.title(title), &head, &sections, &plots)
    }

    /// A document without pictures, as a part of a report that has its own layout.
    pub(crate) fn markup(&self) -> Markup {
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

fn draw(mut blocks: &[&Block], plots: &mut Plots) -> Markup {
    let mut all = String::new();
    while !blocks.is_empty() {
        let (markup, used) = first(blocks, plots);
        all += &markup.0;
        blocks = &blocks[used..];
    }
    maud::PreEscaped(all)
}

/// The first block with those that belong to it, and their number.
fn first(blocks: &[&Block], plots: &mut Plots) -> (Markup, usize) {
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
        [Block::Table(grid), ..] => table(&grid.part(Media::HTML)),
        [Block::Pictures(pictures), ..] => picture::draw(pictures, plots),
        [Block::File(name, text), ..] => source::file(name, text),
        [Block::Drawing(lines), ..] => html! { pre { (lines) } },
        [Block::Gap, ..] | [] => html! {},
    };
    (markup, 1)
}

/// The box of the verdict with which these blocks begin, and the number of blocks in it.
fn verdict(name: Option<&str>, blocks: &[&Block], plots: &mut Plots) -> (Markup, usize) {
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

fn list(mut items: &[&Text]) -> Markup {
    let mut lines = Vec::new();
    while let [item, rest @ ..] = items {
        let below = rest.iter().take_while(|it| it.indent > item.indent).count();
        let class = Some(item.tone.class()).filter(|class| !class.is_empty());
        lines.push(html! { li class=[class] { (prose(&item.words)) @if below > 0 { (list(&rest[..below])) } } });
        items = &rest[below..];
    }
    html! { ul { @for line in lines { (line) } } }
}

fn table(grid: &Grid) -> Markup {
    let mut table = HtmlTable::of(0..grid.rows.len());
    for column in &grid.columns {
        let has_figures = column.cells.iter().any(|cell| cell.value.is_some());
        table = table.column(&column.name(), has_figures.then_some(column.about), &|row| {
            let cell = &column.cells[row];
            let shown = html! { (prose(&cell.text)) @if let Some(half) = &cell.half { small { " ± " (half) } } };
            Cell::labelled(shown, cell.value).toned(cell.tone)
        });
    }
    table.draw(&grid.id)
}
