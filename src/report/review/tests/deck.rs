//! The PowerPoint file, read back as a zip archive of XML.

use crate::review::deck::deck;
use crate::review::{costs, slides};
use flate2::bufread::DeflateDecoder;
use itertools::Itertools;
use roxmltree::{Document, Node};
use std::collections::BTreeMap;
use std::io::Read;
use std::sync::LazyLock;
use study::review::Review;

/// Two workers of 200 ms carry 10 requests a second. The load doubles from 6 in a year, so it is there after
/// 12 × log2(10 / 6) = 8.8 months. The ninth, Aug 2031, is the first beyond it, and needs a third instance.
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
    deck(record, &slides::all(record)).unwrap()
}

fn parts(record: &Review) -> BTreeMap<String, String> {
    let archive = rawzip::ZipArchive::from_slice(bytes(record)).unwrap();
    let (mut entries, mut parts) = (archive.entries(), BTreeMap::new());
    while let Some(header) = entries.next_entry().unwrap() {
        let (entry, mut content) = (archive.get_entry(header.wayfinder()).unwrap(), Vec::new());
        entry
            .verifying_reader(DeflateDecoder::new(entry.data()))
            .read_to_end(&mut content)
            .unwrap();
        let [path, content] = [header.file_path().as_ref(), &content[..]]
            .map(|bytes| String::from_utf8_lossy(bytes).into_owned());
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
    for (path, xml) in parts.iter().filter(|(path, _)| !path.ends_with(".png")) {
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
    assert!(parts.keys().any(|path| path.ends_with(".png")));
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
        rows.contains("|1,234|1,234|1,851")
            && rows.contains("|10 req/s|in Aug 2031")
            && rows.contains("+617 EUR"),
        "{rows}"
    );
    assert_eq!(
        [12.5, 0.096, 0.1 + 0.2].map(costs::digits),
        ["12.50", "0.096", "0.30"]
    );
}

/// One service has no call graph, and latency is what limits its capacity.
#[test]
fn a_slide_with_nothing_to_say_is_only_a_picture() {
    let (all, titles) = (slides::all(&SHOP), texts(&SHOP, is_title));
    let is_in_deck = |name| {
        let slide = all.iter().find(|slide| slide.name == name).unwrap();
        titles
            .iter()
            .any(|title| title.ends_with(&slide.title.replace('`', "")))
    };
    assert_eq!(
        ["system", "availability_load", "needs"].map(is_in_deck),
        [false, false, true]
    );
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
        .chain((0..40).map(|number| format!("service-{number}")));
    record.needs = Vec::from_iter(names.map(|name| {
        let mut need = SHOP.needs[0].clone();
        need.name = name;
        need
    }));
    record.model = odd.concat();
    let cells = texts(&record, |node| node.has_tag_name("tc"));
    for need in &record.needs {
        assert!(
            cells.contains(&need.name.replace("\u{7}\u{0}\u{FFFF}", "   ")),
            "{}",
            need.name
        );
    }
    let pages = super::canvases(&record, &slides::needs::needs(&record, 10).unwrap());
    assert!(pages.len() > 1);
    for page in pages {
        super::apart("needs", &page);
    }
}
