//! The font of the charts: widths and outlines of texts. `font/README.md` says where it comes from.

use crate::outline::{Outline, Point};
use std::sync::LazyLock;
use ttf_parser::{Face, GlyphId, OutlineBuilder};

/// For text, and for characters that the semi-bold font lacks.
static REGULAR: LazyLock<Face<'_>> =
    LazyLock::new(|| face(include_bytes!("font/Inter-Regular.ttf")));
/// For titles.
static SEMI_BOLD: LazyLock<Face<'_>> =
    LazyLock::new(|| face(include_bytes!("font/Inter-SemiBold.ttf")));

/// Replaces characters that the font lacks.
const UNKNOWN: char = '?';

fn face(file: &[u8]) -> Face<'_> {
    Face::parse(file, 0).expect("the embedded font is one")
}

/// The width of a line of text in the regular weight.
pub fn width(text: &str, size: f64) -> f64 {
    advance(text, size, false)
}

/// The width of a line of text: the sum of its characters, without kerning.
pub fn advance(text: &str, size: f64, bold: bool) -> f64 {
    text.chars()
        .map(|letter| Glyph::of(letter, bold).advance(size))
        .sum()
}

/// The first character that would be drawn as `?`, because the font lacks it.
pub fn missing(text: &str) -> Option<char> {
    text.chars()
        .find(|letter| !letter.is_ascii() && REGULAR.glyph_index(*letter).is_none())
}

/// The outlines of a line of text whose baseline begins at `start`.
pub(crate) fn write(text: &str, start: (f64, f64), size: f64, bold: bool) -> Outline {
    let mut outline = Outline::default();
    let (mut x, y) = start;
    for letter in text.chars() {
        let glyph = Glyph::of(letter, bold);
        let mut pen = Pen {
            outline: &mut outline,
            origin: (x as f32, y as f32),
            scale: glyph.scale(size) as f32,
        };
        // A space has no outline.
        let _bounds = glyph.face.outline_glyph(glyph.id, &mut pen);
        x += glyph.advance(size);
    }
    outline
}

/// Shortens a text to the width `room` by replacing its middle by `…`. Control characters, which SVG cannot
/// contain, become `?`.
pub fn fit(text: &str, size: f64, room: f64) -> String {
    let mut letters: Vec<char> = text
        .chars()
        .map(|c| if c.is_control() { UNKNOWN } else { c })
        .collect();
    let whole: String = letters.iter().collect();
    if width(&whole, size) <= room {
        return whole;
    }
    while letters.len() > 2 {
        letters.remove(letters.len() / 2);
        let (head, tail) = letters.split_at(letters.len().div_ceil(2));
        let cut: String = head.iter().chain(['…'].iter()).chain(tail).collect();
        if width(&cut, size) <= room {
            return cut;
        }
    }
    "…".into()
}

/// The shape of a character, with the font that has it.
struct Glyph {
    face: &'static Face<'static>,
    id: GlyphId,
}

impl Glyph {
    fn of(letter: char, bold: bool) -> Self {
        let faces: &[&'static Face<'_>] = if bold {
            &[&SEMI_BOLD, &REGULAR]
        } else {
            &[&REGULAR]
        };
        let found = |letter| {
            let mut faces = faces.iter();
            faces.find_map(|&face| face.glyph_index(letter).map(|id| Self { face, id }))
        };
        found(letter)
            .or_else(|| found(UNKNOWN))
            .expect("the embedded font has ASCII")
    }

    /// The factor from the font's units to a size.
    fn scale(&self, size: f64) -> f64 {
        size / f64::from(self.face.units_per_em())
    }

    fn advance(&self, size: f64) -> f64 {
        let units = self.face.glyph_hor_advance(self.id).unwrap_or_default();
        f64::from(units) * self.scale(size)
    }
}

/// Records the outline of a glyph at its position; the `y` axis of glyphs points up.
struct Pen<'a> {
    outline: &'a mut Outline,
    origin: Point,
    scale: f32,
}

impl Pen<'_> {
    fn at(&self, x: f32, y: f32) -> Point {
        (
            self.origin.0 + x * self.scale,
            self.origin.1 - y * self.scale,
        )
    }
}

impl OutlineBuilder for Pen<'_> {
    fn move_to(&mut self, x: f32, y: f32) {
        let to = self.at(x, y);
        self.outline.go(to);
    }

    fn line_to(&mut self, x: f32, y: f32) {
        let to = self.at(x, y);
        self.outline.line(to);
    }

    fn quad_to(&mut self, x1: f32, y1: f32, x: f32, y: f32) {
        let (by, to) = (self.at(x1, y1), self.at(x, y));
        self.outline.quad(by, to);
    }

    fn curve_to(&mut self, x1: f32, y1: f32, x2: f32, y2: f32, x: f32, y: f32) {
        let (first, second, to) = (self.at(x1, y1), self.at(x2, y2), self.at(x, y));
        self.outline.cubic(first, second, to);
    }

    fn close(&mut self) {
        self.outline.close();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn width_grows_with_text_and_size() {
        assert_eq!(width("", 20.0), 0.0);
        assert!(width("iii", 20.0) < width("mmm", 20.0));
        assert!((width("abc", 40.0) - 2.0 * width("abc", 20.0)).abs() < 1e-3);
    }

    #[test]
    fn long_text_is_cut_in_the_middle() {
        let name = "a-very-long-name-of-a-workload-in-some-model";
        let cut = fit(name, 20.0, 200.0);
        assert!(width(&cut, 20.0) <= 200.0);
        assert!(cut.starts_with("a-very") && cut.ends_with("model") && cut.contains('…'));
        assert_eq!(fit("short", 20.0, 200.0), "short");
        assert_eq!(fit("tab\there", 20.0, 200.0), "tab?here");
    }

    #[test]
    fn a_letter_that_the_font_lacks_is_a_question_mark() {
        let written = |text| write(text, (0.0, 0.0), 20.0, false);
        assert_eq!(written("a名"), written("a?"));
        assert_eq!(width("名", 20.0), width("?", 20.0));
    }

    #[test]
    fn titles_borrow_greek_letters_from_the_regular_weight() {
        let written = |text, bold| write(text, (0.0, 0.0), 20.0, bold);
        assert_eq!(written("Ж", true), written("Ж", false));
        assert_ne!(written("Ж", true), written("?", true));
        assert_ne!(written("a", true), written("a", false));
    }

    /// Inter's capitals are 1490 of 2048 units high, says its OS/2 table.
    #[test]
    fn letters_stand_on_the_baseline() {
        let letter = write("H", (100.0, 50.0), 2048.0, false);
        let heights = letter.points().map(|(_, y)| y);
        let (top, bottom) = heights.fold((f32::MAX, f32::MIN), |(top, bottom), y| {
            (top.min(y), bottom.max(y))
        });
        assert_eq!((top, bottom), (50.0 - 1490.0, 50.0));
    }
}
