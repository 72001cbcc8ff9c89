//! What stands on a page of the deck, in pixels of a slide. `picture` draws these shapes, and `pptx` keeps them editable.

use crate::review::slides::monthly::MonthlyChart;
use crate::review::words::plain;
use media::chart::plot::{Color, Plot};
use media::chart::slide::labels::{Area, wrap};
use media::chart::slide::sheet::Pixel;
use media::chart::slide::theme::{SOFT, TEXT, darkened};
use media::style::Tone;
use paint::color::Rgb;
use paint::font::width;
use unicode_width::UnicodeWidthChar;

/// The height of a line in relation to the size of its text, as in PowerPoint.
pub(super) const LINE_SPACING: f64 = 1.2;
/// Bold text is up to this much wider than it is measured.
const BOLD: f64 = 1.06;
/// Text that does not fit is made smaller, down to this size: 9 pt.
const MIN_SIZE: f64 = 15.0;

#[derive(Clone)]
pub(super) enum Shape<'a> {
    Text(Role, Area, Text),
    /// Rows of cells, each with its place, and the alt text.
    Table(Vec<Vec<(Area, Text)>>, String),
    /// A line through points, with a tip at the last one.
    Arrow(Vec<Pixel>),
    Chart {
        plots: &'a [Plot],
        /// With these, PowerPoint draws the chart itself. Otherwise it gets a picture.
        data: Option<&'a MonthlyChart>,
        area: Area,
        description: String,
    },
}

/// What a text is to its page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Title,
    Subtitle,
    Footer,
    Other,
}

#[derive(Clone, Copy, Default)]
pub(super) enum Align {
    #[default]
    Left,
    Center,
    Right,
}

/// A box or a cell.
#[derive(Clone, Default)]
pub(super) struct Text {
    pub(super) paragraphs: Vec<Paragraph>,
    pub(super) align: Align,
    /// Otherwise it is in the middle of the height.
    pub(super) is_at_top: bool,
    /// The space within its edges, across and down.
    pub(super) inset: Pixel,
    pub(super) fill: Option<Rgb>,
    /// The colour and width of its edge.
    pub(super) border: Option<(Rgb, f64)>,
}

impl Text {
    pub(super) fn of(paragraphs: impl IntoIterator<Item = Paragraph>) -> Self {
        let all = paragraphs.into_iter();
        Self {
            paragraphs: all.filter(|paragraph| !paragraph.text.is_empty()).collect(),
            ..Self::default()
        }
    }

    /// The width at which no line is broken.
    pub(super) fn width(&self) -> f64 {
        let widths = self.paragraphs.iter().map(Paragraph::width);
        widths.fold(0.0, f64::max) + 2.0 * self.inset.0 + 1.0
    }

    pub(super) fn height(&self, width: f64) -> f64 {
        let room = width - 2.0 * self.inset.0;
        let heights = self
            .paragraphs
            .iter()
            .map(|paragraph| paragraph.height(room));
        heights.sum::<f64>() + 2.0 * self.inset.1
    }

    /// Places it, in smaller letters if it does not fit otherwise.
    pub(super) fn within<'a>(mut self, role: Role, area: Area) -> Shape<'a> {
        while self.height(area.right - area.left) > area.bottom - area.top + 0.5 {
            let sizes = self.paragraphs.iter().map(|paragraph| paragraph.size);
            if sizes.fold(0.0, f64::max) <= MIN_SIZE {
                break;
            }
            for paragraph in &mut self.paragraphs {
                paragraph.size = (paragraph.size - 1.0).max(MIN_SIZE);
            }
        }
        Shape::Text(role, area, self)
    }
}

#[derive(Clone)]
pub(super) struct Paragraph {
    pub(super) text: String,
    pub(super) size: f64,
    pub(super) color: Rgb,
    pub(super) is_bold: bool,
}

impl Paragraph {
    pub(super) fn new(text: &str, size: f64, tone: Tone) -> Self {
        Self {
            text: plain(text),
            size,
            color: match tone {
                Tone::Good => darkened(Color::Green.rgb()),
                Tone::Warning => darkened(darkened(Color::Ochre.rgb())),
                Tone::Bad => darkened(Color::Vermilion.rgb()),
                Tone::Faint => SOFT,
                Tone::Plain | Tone::Heading => TEXT,
            },
            is_bold: !matches!(tone, Tone::Plain | Tone::Faint),
        }
    }

    /// Makes it as small as it takes to stay on one line, but not smaller than `least`.
    pub(super) fn on_one_line(self, room: f64, least: f64) -> Self {
        let size = (self.size * room / self.width())
            .floor()
            .max(least)
            .min(self.size);
        Self { size, ..self }
    }

    pub(super) fn lines(&self, room: f64) -> Vec<String> {
        wrap(&self.text, self.measured_size(), room, usize::MAX)
    }

    fn measured_size(&self) -> f64 {
        self.size * if self.is_bold { BOLD } else { 1.0 }
    }

    /// Our font is wider than the deck's, so what fits here fits there. It lacks East Asian letters, which are as wide as a `W`.
    fn width(&self) -> f64 {
        let text = self
            .text
            .replace(|letter: char| letter.width() == Some(2), "W");
        width(&text, self.measured_size())
    }

    /// A picture shortens a word that is longer than a line, but PowerPoint breaks it.
    fn height(&self, room: f64) -> f64 {
        let lines = (self.lines(room).len() as f64).max((self.width() / room.max(1.0)).ceil());
        lines * self.size * LINE_SPACING
    }
}
