//! Warnings and notes that stand beside a page.

use media::document::Document;
use media::page::Page;
use media::style::{Style, Tone};
use media::words::doubts::is_leading;

/// Those of a model's doubts that lead every page, as the terminal shows them.
pub fn open_questions(doubts: &[String], style: &Style) -> String {
    let leading = doubts.iter().filter(|it| is_leading(it));
    Document::write(|doc| leading.for_each(|it| doc.warning(it))).page(style)
}

/// A heading and the first items of a list, each wrapped; nothing if there are none.
pub fn short_list(heading: &str, items: &[String], shown: usize, style: &Style) -> String {
    if items.is_empty() {
        return String::new();
    }
    Page::write(style, |page| {
        page.line(Tone::Heading, 0, heading);
        for item in items.iter().take(shown) {
            page.item(Tone::Plain, 2, item);
        }
        page.more(items.len(), shown, "lines");
    })
}

/// Notes as paragraphs of Markdown, each after an empty line, in which users' names stay text.
pub fn markdown_notes(notes: &[String]) -> String {
    let paragraph =
        |note: &String| format!("\n{}", Document::write(|doc| doc.say(note)).markdown());
    notes.iter().map(paragraph).collect()
}
