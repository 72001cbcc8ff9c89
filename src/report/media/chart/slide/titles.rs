//! The words around the data: the title, the line below it, headings, and the name of the x axis.

use super::labels::squeeze;
use super::sheet::{Pixel, Sheet, bold, regular};
use super::theme::{HEIGHT, LABEL, MARGIN, SOFT, SUBTITLE, TEXT, TITLE, WIDTH, darkened};
use crate::chart::plot::measure::FAILED;
use paint::font::{advance, width};
use plotters::style::text_anchor::HPos;

/// The height of the titles; the chart begins below.
pub(super) const HEAD: f64 = 162.0;
/// The space below the chart for ticks and the name of the axis.
pub(super) const FOOT: f64 = 96.0;
/// How much wider the weight of titles is than the one that is measured.
const BOLD: f64 = 1.06;

/// The title, the line below it, and at the right what is wrong with the system.
pub(super) fn head(sheet: &Sheet<'_>, title: &str, words: &str, alarm: &str) {
    let room = WIDTH - 2.0 * MARGIN;
    let (title, size) = squeeze(title, TITLE, room / BOLD);
    sheet.text((MARGIN, 58.0), &title, &bold(TEXT, size));
    let taken = advance(&title, size, true) + MARGIN;
    let (words, size) = squeeze(words, SUBTITLE, room);
    sheet.text((MARGIN, 100.0), &words, &regular(SOFT, size, HPos::Left));
    let (alarm, size) = squeeze(alarm, SUBTITLE, room);
    let is_beside = taken + width(&alarm, size) <= room;
    let at = (WIDTH - MARGIN, if is_beside { 61.0 } else { 22.0 });
    let style = regular(darkened(FAILED.color.rgb()), size, HPos::Right);
    sheet.text(at, &alarm, &style);
}

/// A heading within the sheet.
pub(super) fn heading(sheet: &Sheet<'_>, at: Pixel, text: &str, room: f64) {
    let (text, size) = squeeze(text, LABEL, room / BOLD);
    sheet.text(at, &text, &bold(TEXT, size));
}

/// Whether a heading fits without being shortened.
pub(super) fn is_whole_heading(text: &str, room: f64) -> bool {
    squeeze(text, LABEL, room / BOLD).0 == text
}

/// The name of the x axis below its ticks.
pub(super) fn name_below(sheet: &Sheet<'_>, name: &str, (left, right): (f64, f64), bottom: f64) {
    let at = ((left + right) / 2.0, (bottom + 62.0).min(HEIGHT - 20.0));
    sheet.text(at, name, &regular(SOFT, SUBTITLE, HPos::Center));
}
