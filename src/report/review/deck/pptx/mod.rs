//! Writes pages as a PowerPoint file: a zip archive of XML parts that name each other (ECMA-376, PresentationML).
//!
//! maud writes the XML and escapes all text. The archive has a fixed date, so the same pages give the same bytes.

mod chart;
mod master;
mod slide;

use super::picture::canvas;
use super::shapes::Shape;
use flate2::{Compression, write::DeflateEncoder};
use itertools::chain;
use maud::{Html, html};
use media::Error;
use paint::{HEIGHT, WIDTH};
use rawzip::{CompressionMethod, ZipArchiveWriter, time::UtcDateTime};
use std::io::Write;

const DRAWING: &str = "http://schemas.openxmlformats.org/drawingml/2006/main";
const PRESENTATION: &str = "http://schemas.openxmlformats.org/presentationml/2006/main";
const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const PACKAGE: &str = "http://schemas.openxmlformats.org/package/2006";

const MAIN: &str = "ppt/presentation.xml";
const MASTER: &str = "ppt/slideMasters/slideMaster1.xml";
const LAYOUT: &str = "ppt/slideLayouts/slideLayout1.xml";
const THEME: &str = "ppt/theme/theme1.xml";
const NOTES_MASTER: &str = "ppt/notesMasters/notesMaster1.xml";
const NOTES_THEME: &str = "ppt/theme/theme2.xml";
const PROPERTIES: &str = "docProps/core.xml";
const SETTINGS: &str = "ppt/presProps.xml";

/// 1 January 1980, the earliest date in a zip archive.
const ZIP_EPOCH_S: i64 = 315_532_800;

/// The lowest ids that the standard allows.
const FIRST_SLIDE_ID: usize = 256;
const MASTER_ID: u32 = 1 << 31;

/// Pixels in English Metric Units, for a slide that is 13⅓ inches wide.
fn emu(pixels: f64) -> i64 {
    (pixels * 12_192_000.0 / WIDTH).round() as i64
}

/// Each page comes with its speaker's notes.
pub(super) fn write(title: &str, pages: &[(Vec<Shape<'_>>, &str)]) -> Result<Vec<u8>, Error> {
    let mut package = Package::default();
    let paths =
        Vec::from_iter((1..=pages.len()).map(|number| format!("ppt/slides/slide{number}.xml")));
    let slides = paths.iter().map(|path| ("slide", path.as_str()));
    package.relate(
        "",
        [
            ("officeDocument", MAIN),
            ("metadata/core-properties", PROPERTIES),
        ],
    );
    package.add_as(PROPERTIES, "package.core-properties", properties(title));
    package.add(
        MAIN,
        "presentationml.presentation.main",
        presentation(pages.len()),
    );
    package.relate(
        MAIN,
        chain!(
            [("slideMaster", MASTER)],
            slides,
            [
                ("notesMaster", NOTES_MASTER),
                ("theme", THEME),
                ("presProps", SETTINGS)
            ]
        ),
    );
    package.add(
        SETTINGS,
        "presentationml.presProps",
        html! { p:presentationPr xmlns:p=(PRESENTATION) {} },
    );
    package.add(THEME, "theme", master::theme());
    package.add(MASTER, "presentationml.slideMaster", master::master(title));
    package.relate(MASTER, [("slideLayout", LAYOUT), ("theme", THEME)]);
    package.add(LAYOUT, "presentationml.slideLayout", master::layout(title));
    package.relate(LAYOUT, [("slideMaster", MASTER)]);
    package.add(NOTES_THEME, "theme", master::theme());
    package.add(
        NOTES_MASTER,
        "presentationml.notesMaster",
        master::notes_master(),
    );
    package.relate(NOTES_MASTER, [("theme", NOTES_THEME)]);
    for (number, ((page, method), path)) in (1..).zip(pages.iter().zip(&paths)) {
        let notes = format!("ppt/notesSlides/notesSlide{number}.xml");
        package.add(&notes, "presentationml.notesSlide", master::notes(method));
        package.relate(&notes, [("notesMaster", NOTES_MASTER), ("slide", path)]);
        let figure = page
            .iter()
            .find(|shape| matches!(shape, Shape::Chart { .. }));
        let figure = figure
            .map(|shape| add_chart(&mut package, shape, number))
            .transpose()?;
        package.add(path, "presentationml.slide", slide::slide(page, number));
        let figure = figure.as_ref().map(|(kind, path)| (*kind, path.as_str()));
        package.relate(
            path,
            chain!(
                [("slideLayout", LAYOUT)],
                figure,
                [("notesSlide", notes.as_str())]
            ),
        );
    }
    package.zip().map_err(zip_error)
}

/// Adds the parts of the chart on a page. Returns the kind and the path of the one that the page names.
fn add_chart(
    package: &mut Package,
    shape: &Shape<'_>,
    page: usize,
) -> Result<(&'static str, String), Error> {
    let Shape::Chart {
        data: Some(data), ..
    } = shape
    else {
        let path = format!("ppt/media/image{page}.png");
        let png = media::chart::slide::png(&canvas(std::slice::from_ref(shape)))?;
        package.files.push((path.clone(), png));
        return Ok(("image", path));
    };
    let path = format!("ppt/charts/chart{page}.xml");
    let workbook = format!("ppt/embeddings/chart{page}.xlsx");
    package.add(&path, "drawingml.chart", chart::chart(data));
    package.relate(&path, [("package", workbook.as_str())]);
    package
        .files
        .push((workbook, chart::workbook(data).map_err(zip_error)?));
    Ok(("chart", path))
}

fn zip_error(error: rawzip::Error) -> Error {
    Error::Chart(error.to_string())
}

fn properties(title: &str) -> Html {
    html! { cp:coreProperties xmlns:cp={ (PACKAGE) "/metadata/core-properties" } xmlns:dc="http://purl.org/dc/elements/1.1/" {
        dc:title { (title) }
    } }
}

fn presentation(slides: usize) -> Html {
    html! { p:presentation xmlns:p=(PRESENTATION) xmlns:r=(RELATIONS) {
        p:sldMasterIdLst { p:sldMasterId id=(MASTER_ID) r:id="rId1" {} }
        p:notesMasterIdLst { p:notesMasterId r:id={ "rId" (slides + 2) } {} }
        p:sldIdLst { @for at in 0..slides { p:sldId id=(FIRST_SLIDE_ID + at) r:id={ "rId" (at + 2) } {} } }
        p:sldSz cx=(emu(WIDTH)) cy=(emu(HEIGHT)) {}
        p:notesSz cx=(emu(HEIGHT)) cy=(emu(WIDTH)) {}
    } }
}

#[derive(Default)]
struct Package {
    files: Vec<(String, Vec<u8>)>,
    content_types: Vec<Html>,
}

impl Package {
    fn add(&mut self, path: &str, kind: &str, content: Html) {
        self.add_as(path, &format!("officedocument.{kind}"), content);
    }

    fn add_as(&mut self, path: &str, kind: &str, content: Html) {
        self.files.push((path.to_owned(), xml(content)));
        self.content_types.push(html! {
            Override PartName={ "/" (path) } ContentType={ "application/vnd.openxmlformats-" (kind) "+xml" } {}
        });
    }

    /// Lets a part name others, each with its kind, as `rId1`, `rId2` and so on.
    fn relate<'a>(&mut self, path: &str, others: impl IntoIterator<Item = (&'a str, &'a str)>) {
        let (folder, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
        let relative = |target: &str| match target.strip_prefix(folder) {
            Some(below) => below.to_owned(),
            None => target.replacen("ppt", "..", 1),
        };
        let list = html! { Relationships xmlns={ (PACKAGE) "/relationships" } {
            @for (at, (kind, target)) in others.into_iter().enumerate() {
                @let family = if target == PROPERTIES { &format!("{PACKAGE}/relationships") } else { RELATIONS };
                Relationship Id={ "rId" (at + 1) } Type={ (family) "/" (kind) } Target=(relative(target)) {}
            }
        } };
        self.files
            .push((format!("{folder}_rels/{name}.rels"), xml(list)));
    }

    fn zip(self) -> Result<Vec<u8>, rawzip::Error> {
        let types = html! { Types xmlns={ (PACKAGE) "/content-types" } {
            Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml" {}
            Default Extension="xml" ContentType="application/xml" {}
            Default Extension="png" ContentType="image/png" {}
            Default Extension="xlsx" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet" {}
            @for part in &self.content_types { (part) }
        } };
        let mut archive = ZipArchiveWriter::new(Vec::new());
        for (path, bytes) in chain([("[Content_Types].xml".to_owned(), xml(types))], self.files) {
            let file = archive
                .new_file(path.as_str())
                .compression_method(CompressionMethod::DEFLATE);
            let (mut entry, checksum) = file
                .last_modified(UtcDateTime::from_unix(ZIP_EPOCH_S))
                .start()?;
            let mut writer = checksum.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
            writer.write_all(&bytes)?;
            let (deflated, sizes) = writer.finish()?;
            deflated.finish()?;
            entry.finish(sizes)?;
        }
        archive.finish()
    }
}

fn xml(root: Html) -> Vec<u8> {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n{}",
        root.into_string()
    )
    .into_bytes()
}
