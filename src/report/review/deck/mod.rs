//! Lays out the slides of a review as pages of shapes, which become both pictures and a PowerPoint file.

mod picture;
mod pptx;
mod shapes;
mod system;
mod table;

use super::slides::monthly::MonthlyChart;
use super::slides::{Content, Slide};
use super::summary::Tile;
use super::words::plain;
use super::{summary, words};
use itertools::{Itertools, chain};
use media::Error;
use media::chart::Chart;
use media::chart::plot::Plot;
use media::chart::slide::files;
use media::chart::slide::labels::{Area, fit};
use media::chart::slide::theme::{HEIGHT, LABEL, MARGIN, STRIPE, SUBTITLE, TITLE, WIDTH};
use media::style::Tone;
use media::units::{joined, only_if};
use media::words::capital;
use paint::canvas::Canvas;
use shapes::{Paragraph, Role, Shape, Text};
use study::review::Review;

const TITLE_AREA: Area = across(14.0, 86.0);
const SUBTITLE_AREA: Area = across(86.0, 124.0);
const BODY_AREA: Area = across(138.0, 850.0);
const FOOTER_AREA: Area = Area {
    right: WIDTH - 3.0 * MARGIN,
    ..across(862.0, HEIGHT - 10.0)
};
/// A title shrinks to this size before it takes a second line.
const MIN_TITLE_SIZE: f64 = 26.0;
const FOOTER_SIZE: f64 = 17.0;
/// The space between the parts of a page.
const GAP: f64 = 16.0;
/// The largest heights of the notes and of the tiles.
const MAX_NOTES: f64 = 340.0;
const MAX_TILES: f64 = 260.0;

const fn across(top: f64, bottom: f64) -> Area {
    Area {
        left: MARGIN,
        top,
        right: WIDTH - MARGIN,
        bottom,
    }
}

/// SVG and PNG of each page of a slide. The pages after the first have their number in their name.
fn draw_slide(record: &Review, slide: &Slide) -> Result<Vec<Chart>, Error> {
    let each = (1..).zip(canvases(record, slide)).map(|(number, canvas)| {
        Ok(Chart {
            of: (number > 1).then(|| format!("{number}")),
            ..files(&canvas, slide.name, &plain(&slide.title))?
        })
    });
    each.collect()
}

pub fn canvases(record: &Review, slide: &Slide) -> Vec<Canvas> {
    pages(record, slide)
        .iter()
        .map(|page| picture::canvas(page))
        .collect()
}

/// The PowerPoint file of some slides.
pub fn deck(record: &Review, slides: &[Slide]) -> Result<Vec<u8>, Error> {
    let pages = Vec::from_iter(slides.iter().flat_map(|slide| {
        pages(record, slide)
            .into_iter()
            .map(|page| (page, slide.method))
    }));
    pptx::write(&plain(&summary::title(record)), &pages)
}

pub fn fits(record: &Review, slide: &Slide) -> bool {
    pages(record, slide).len() == 1
}

/// A table that is too long for one page continues on further ones.
fn pages<'a>(record: &Review, slide: &'a Slide) -> Vec<Vec<Shape<'a>>> {
    let room = WIDTH - 2.0 * MARGIN;
    let notes = Text::of(
        slide
            .notes
            .iter()
            .map(|note| Paragraph::new(note, LABEL, Tone::Plain)),
    );
    let notes_area = across(
        BODY_AREA.bottom - notes.height(room).min(MAX_NOTES),
        BODY_AREA.bottom,
    );
    let (tiles, top) = tiles(&slide.tiles);
    let area = across(top, notes_area.top - GAP);
    let bodies = match &slide.content {
        Content::Table(rows) => {
            let headings = Vec::from_iter(rows.columns.iter().map(|column| &column.heading));
            let description = plain(&format!(
                "{}. Table with the columns: {}.",
                slide.title,
                joined(&headings, ", ")
            ));
            table::pages(rows, area, &description)
        }
        Content::System => vec![system::shapes(record, area)],
        Content::Plots(plots) => vec![vec![chart(slide, plots, None, notes_area.top)]],
        Content::Monthly(data) => vec![vec![chart(
            slide,
            std::slice::from_ref(&data.plot),
            Some(data),
            notes_area.top,
        )]],
    };
    let count = bodies.len();
    let footer = fit(
        &plain(&words::footer(record)),
        FOOTER_SIZE,
        FOOTER_AREA.right - MARGIN,
    );
    let page = |(number, body): (usize, Vec<Shape<'a>>)| {
        let title = slide.title.clone() + &only_if(count > 1, format!(" ({number} of {count})"));
        let [title, about, footer] = [
            (
                Role::Title,
                TITLE_AREA,
                Paragraph::new(&title, TITLE, Tone::Heading).on_one_line(room, MIN_TITLE_SIZE),
            ),
            (
                Role::Subtitle,
                SUBTITLE_AREA,
                Paragraph::new(&capital(&slide.about), SUBTITLE, Tone::Faint),
            ),
            (
                Role::Footer,
                FOOTER_AREA,
                Paragraph::new(&footer, FOOTER_SIZE, Tone::Faint),
            ),
        ]
        .map(|(role, area, text)| Text::of([text]).within(role, area));
        let has_notes = number == count && !notes.paragraphs.is_empty();
        // The notes follow a short table.
        let end = match body.first() {
            Some(Shape::Table(rows, _)) => rows[rows.len() - 1][0].0.bottom,
            Some(_) => area.bottom,
            None => area.top,
        };
        let lift = (area.bottom - end - GAP).max(0.0);
        let place = across(notes_area.top - lift, notes_area.bottom - lift);
        let notes = has_notes.then(|| notes.clone().within(Role::Other, place));
        chain!([title, about], tiles.clone(), body, notes, [footer]).collect()
    };
    (1..).zip(bodies).map(page).collect()
}

fn chart<'a>(
    slide: &Slide,
    plots: &'a [Plot],
    data: Option<&'a MonthlyChart>,
    bottom: f64,
) -> Shape<'a> {
    let each = plots.iter().map(|plot| {
        let curves = plot.curves.iter().map(|curve| &curve.name).join("; ");
        format!("Chart of {}: {curves}", plot.y.name)
    });
    Shape::Chart {
        plots,
        data,
        area: Area::new((0.0, WIDTH), (SUBTITLE_AREA.bottom, bottom)),
        description: plain(&chain(each, [slide.title.clone()]).join(". ")),
    }
}

/// Large numbers side by side, and where the space below them begins.
fn tiles<'a>(tiles: &[Tile]) -> (Vec<Shape<'a>>, f64) {
    const FIGURE_FONT_SIZE: f64 = 52.0;
    const MIN_NAME_SIZE: f64 = 20.0;
    let step = (WIDTH - 2.0 * MARGIN + GAP) / tiles.len().max(2) as f64;
    let texts = Vec::from_iter(tiles.iter().map(|tile| {
        let name = Paragraph::new(&tile.name, LABEL, Tone::Faint)
            .on_one_line(step - 3.0 * GAP, MIN_NAME_SIZE);
        let value = Paragraph {
            is_bold: true,
            ..Paragraph::new(&tile.value, FIGURE_FONT_SIZE, tile.tone)
        };
        let notes = Paragraph::new(tile.notes.first().map_or("", |it| it), LABEL, Tone::Faint);
        Text {
            is_at_top: true,
            inset: (GAP, GAP),
            fill: Some(STRIPE),
            ..Text::of([name, value.on_one_line(step - 3.0 * GAP, LABEL), notes])
        }
    }));
    let heights = texts.iter().map(|text| text.height(step - GAP));
    let bottom = BODY_AREA.top + heights.fold(0.0, f64::max).min(MAX_TILES);
    let shapes = texts.into_iter().enumerate().map(|(at, text)| {
        let left = MARGIN + at as f64 * step;
        text.within(
            Role::Other,
            Area::new((left, left + step - GAP), (BODY_AREA.top, bottom)),
        )
    });
    (shapes.collect(), bottom + only_if(!tiles.is_empty(), GAP))
}

/// The slides of a review, beginning with `decision`. A long table continues in charts of the same name.
///
/// # Errors
/// When one cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Review) -> Result<Vec<Chart>, Error> {
    let slides = crate::review::slides::all(record);
    let pages = slides.iter().map(|one| draw_slide(record, one));
    pages.flatten_ok().collect()
}
