//! The PowerPoint file, read back as a zip archive of XML.

use flate2::bufread::DeflateDecoder;
use itertools::Itertools;
use roxmltree::{Document, Node};
use std::collections::BTreeMap;
use std::io::Read;
use std::sync::LazyLock;
use stormglass_report::review::deck::deck;
use stormglass_report::review::{costs, slides};
use study::review::Review;

/// Two workers of 200 ms carry 10 requests a second. The load doubles from 6 in a year, so with its reserve it is there
/// after 12 × log2(10 / 6.3) = 7.999 months. The eighth, Jul 2031, is the first beyond it, and needs a third instance.
pub(super) static SHOP: LazyLock<Review> = LazyLock::new(|| {
    let text = "run: {duration: 30s, warmup: 5s}
currency: EUR
slo: {latency: {p99: 1s}}
failure_rates: {instance: none, dependency: none, restart: none, bad_push: none, surge: none}
services: {web: {instances: 2, price: 617, balancer: round_robin, endpoints: {get: [{compute: 200ms}]}}}
workloads: {users: {target: web.get, arrivals: {deterministic: {rate: 6/s}}}}";
    let mut record = super::reviewed(text, Some("100%/year"));
    record.start = Some("2030-11".parse().unwrap());
    record
});

fn bytes(record: &Review) -> Vec<u8> {
    deck(record, &slides::of_deck(record)).unwrap()
}

fn parts(record: &Review) -> BTreeMap<String, String> {
    let each = unzipped(bytes(record)).into_iter();
    each.map(|(path, bytes)| (path, String::from_utf8_lossy(&bytes).into_owned()))
        .collect()
}

fn unzipped(bytes: Vec<u8>) -> BTreeMap<String, Vec<u8>> {
    let archive = rawzip::ZipArchive::from_slice(bytes).unwrap();
    let (mut entries, mut parts) = (archive.entries(), BTreeMap::new());
    while let Some(header) = entries.next_entry().unwrap() {
        let (entry, mut content) = (archive.get_entry(header.wayfinder()).unwrap(), Vec::new());
        entry
            .verifying_reader(DeflateDecoder::new(entry.data()))
            .read_to_end(&mut content)
            .unwrap();
        let path = String::from_utf8_lossy(header.file_path().as_ref()).into_owned();
        parts.insert(path, content);
    }
    parts
}

/// The text of each element of the slides that is wanted.
fn texts(record: &Review, is_wanted: fn(&Node<'_, '_>) -> bool) -> Vec<String> {
    let slides = parts(record)
        .into_iter()
        .filter(|(path, _)| path.starts_with("ppt/slides/slide"));
    let each = slides.flat_map(|(_, xml)| {
        let slide = Document::parse(&xml).unwrap();
        let found = slide.descendants().filter(is_wanted);
        Vec::from_iter(found.map(|node| {
            node.descendants()
                .filter(Node::is_text)
                .filter_map(|text| text.text())
                .join("|")
        }))
    });
    each.collect()
}

fn is_title(node: &Node<'_, '_>) -> bool {
    node.has_tag_name("sp")
        && node
            .descendants()
            .any(|inner| inner.attribute("type") == Some("title"))
}

#[test]
fn every_part_that_is_named_exists_and_the_bytes_repeat() {
    let parts = parts(&SHOP);
    for (path, xml) in parts.iter().filter(|(path, _)| !path.ends_with(".xlsx")) {
        for node in Document::parse(xml).unwrap().descendants() {
            let related = node
                .attribute("Target")
                .map(|target| match target.strip_prefix("../") {
                    Some(sibling) => format!("ppt/{sibling}"),
                    None => format!("{}{target}", path.split_once("_rels").unwrap().0),
                });
            let named = related.or(node.attribute("PartName").map(|name| name[1..].to_owned()));
            assert!(
                named.is_none_or(|name| parts.contains_key(&name)),
                "{path}: {node:?}"
            );
            assert!(
                !["pic", "graphicFrame"].contains(&node.tag_name().name())
                    || node.descendants().any(|inner| inner.has_attribute("descr"))
            );
        }
    }
    assert!(bytes(&SHOP) == bytes(&SHOP));
}

#[test]
fn every_slide_has_notes_and_the_deck_a_title() {
    let parts = parts(&SHOP);
    let has_text = |path: &str| {
        Document::parse(&parts[path])
            .unwrap()
            .descendants()
            .any(|node| node.is_text())
    };
    assert!(has_text("docProps/core.xml"));
    for number in 1..=texts(&SHOP, is_title).len() {
        assert!(has_text(&format!("ppt/notesSlides/notesSlide{number}.xml")));
    }
}

#[test]
fn tables_have_dates_and_costs_are_not_rounded() {
    let rows = texts(&SHOP, |node| node.has_tag_name("tr")).join("\n");
    assert!(
        rows.contains("|10 req/s|in Jul 2031") && rows.contains("+617 EUR"),
        "{rows}"
    );
    assert_eq!(
        [12.5, 0.096, 0.1 + 0.2].map(costs::digits),
        ["12.50", "0.096", "0.30"]
    );
}

#[test]
fn the_deck_is_about_capacity_and_the_rest_is_only_pictures() {
    let names = |slides: Vec<slides::Slide>| Vec::from_iter(slides.iter().map(|slide| slide.name));
    assert_eq!(
        names(slides::of_deck(&SHOP)),
        [
            "decision",
            "basis",
            "demand",
            "system",
            "objectives",
            "headroom",
            "spend"
        ]
    );
    assert_eq!(texts(&SHOP, is_title).len(), 7);
    assert!(names(slides::all(&SHOP)).contains(&"overload"));
}

/// The numbers of the elements with a name, but not of the texts among them.
fn numbers(xml: &str, name: &str) -> Vec<Vec<f64>> {
    let document = Document::parse(xml).unwrap();
    let found = document
        .descendants()
        .filter(|node| node.has_tag_name(name));
    let values = |node: Node<'_, '_>| {
        Vec::from_iter(
            node.descendants()
                .filter(|inner| inner.has_tag_name("v"))
                .map(|inner| inner.text().unwrap().parse().unwrap()),
        )
    };
    found.map(values).collect()
}

/// With its reserve, the demand passes 10 requests a second after 12 × log2(10 / 6.3) = 8.0 months.
#[test]
fn the_charts_have_twelve_months_and_a_workbook_with_the_same_numbers() {
    let files = unzipped(bytes(&SHOP));
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let [demand, spend] = [3, 7].map(|slide| {
        let series = numbers(
            &text(&files[&format!("ppt/charts/chart{slide}.xml")]),
            "val",
        );
        let workbook = unzipped(files[&format!("ppt/embeddings/chart{slide}.xlsx")].clone());
        let rows = numbers(&text(&workbook["xl/worksheets/sheet1.xml"]), "row");
        let by_month =
            (0..12).map(|month| Vec::from_iter(series.iter().map(|values| values[month])));
        assert_eq!(rows[1..], Vec::from_iter(by_month));
        series
    });
    assert_eq!(
        [spend[0][7], spend[0][9], spend[1][9]],
        [1234.0, 1851.0, 1234.0]
    );
    let (staircase, load) = (&demand[0], &demand[demand.len() - 1]);
    assert!(
        staircase
            .iter()
            .zip(load)
            .all(|(capacity, load)| capacity > load)
    );
    assert!((staircase[11] / 15.0 - 1.0).abs() < 0.06, "{staircase:?}");
}

#[test]
fn a_long_table_continues_and_any_name_stays_text() {
    let mut record = SHOP.clone();
    let odd = [
        "</a:t> & \"it's\" ]]>",
        "注文-заказ-طلب",
        "bell\u{7}\u{0}\u{FFFF}",
        &"long".repeat(60),
    ];
    let names = odd
        .map(str::to_owned)
        .into_iter()
        .chain((0..44).map(|number| format!("a-service-whose-name-takes-up-room-{number}")));
    let mut stored = serde_json::json!(record);
    let amounts = names
        .map(|name| serde_json::json!({"name": name, "unit": "instances", "from": 2, "to": 3}));
    let amounts = Vec::from_iter(amounts);
    let steps = amounts.chunks(4).enumerate().map(
        |(first, amounts)| serde_json::json!({"first": first, "settings": {}, "amounts": amounts}),
    );
    stored["timeline"]["steps"] = steps.collect();
    record = serde_json::from_value(stored).unwrap();
    record.model = odd.concat();
    let cells = texts(&record, |node| node.has_tag_name("tc"));
    for amount in &amounts {
        let name = amount["name"]
            .as_str()
            .unwrap()
            .replace("\u{7}\u{0}\u{FFFF}", "   ");
        assert!(cells.iter().any(|cell| cell.contains(&name)), "{name}");
    }
    let pages = super::canvases(&record, &slides::of_deck(&record)[2]);
    assert!(pages.len() > 1);
    for page in pages {
        super::apart("plan", &page);
    }
}
