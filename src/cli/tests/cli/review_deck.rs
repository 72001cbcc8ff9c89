//! The deck of `stormglass review`, read back from its file.

use crate::review_workloads::SHOP;
use crate::support::{folder, read, stormglass};
use flate2::bufread::DeflateDecoder;
use itertools::Itertools;
use roxmltree::{Document, Node};
use std::collections::BTreeMap;
use std::io::read_to_string;
use tempfile::TempDir;

const MONTHS: &str = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec";

#[derive(Debug, Default)]
struct Slide {
    title: String,
    /// The paragraphs of each box with a background.
    boxes: Vec<Vec<String>>,
    /// The rows of its table.
    rows: Vec<String>,
    /// All other texts, with the footer.
    others: Vec<String>,
    arrows: usize,
}

struct Reviewed {
    dir: TempDir,
    terminal: String,
    slides: Vec<Slide>,
    /// The XML of the charts.
    charts: Vec<String>,
}

fn below<'a>(node: Node<'a, 'a>, tag: &'a str) -> impl Iterator<Item = Node<'a, 'a>> {
    node.descendants().filter(move |it| it.has_tag_name(tag))
}

fn paragraphs(node: Node<'_, '_>) -> Vec<String> {
    let each = below(node, "p").map(|it| below(it, "t").filter_map(|run| run.text()).join(""));
    each.collect()
}

fn slide(xml: &str) -> Slide {
    let document = Document::parse(xml).unwrap();
    let root = document.root();
    let mut slide = Slide {
        rows: Vec::from_iter(below(root, "tr").map(|row| paragraphs(row).join(" | "))),
        arrows: below(root, "tailEnd").count(),
        ..Slide::default()
    };
    for shape in below(root, "sp") {
        let is_filled = below(shape, "spPr").any(|it| below(it, "solidFill").count() > 0);
        match below(shape, "ph").find_map(|it| it.attribute("type")) {
            Some("title") => slide.title = paragraphs(shape).concat(),
            Some("sldNum") => {}
            _ if is_filled => slide.boxes.push(paragraphs(shape)),
            _ => slide.others.extend(paragraphs(shape)),
        }
    }
    slide
}

/// The shop with 50 and 3.4 requests a second.
fn review(forecast: &str, options: &str) -> Reviewed {
    review_with(forecast, options, |model| model)
}

fn review_with(forecast: &str, options: &str, change: impl Fn(String) -> String) -> Reviewed {
    let model = change(SHOP.replace("40/s", "50/s").replace("3/s", "3.4/s"));
    let dir = folder(&[("m.yaml", &model), ("sales.csv", forecast)]);
    let args = format!("review m.yaml --no-risks --effort 0.1 --start 2027-01 --out out {options}");
    let (terminal, _) = stormglass(dir.path(), &*args, 0);
    let bytes = std::fs::read(dir.path().join("out/review.pptx")).unwrap();
    let archive = rawzip::ZipArchive::from_slice(bytes).unwrap();
    let (mut entries, mut slides, mut charts) = (archive.entries(), Vec::new(), Vec::new());
    while let Some(header) = entries.next_entry().unwrap() {
        let entry = archive.get_entry(header.wayfinder()).unwrap();
        let xml = read_to_string(DeflateDecoder::new(entry.data()));
        match header.file_path().as_ref() {
            path if path.starts_with(b"ppt/slides/slide") => slides.push(slide(&xml.unwrap())),
            path if path.starts_with(b"ppt/charts/chart") => charts.push(xml.unwrap()),
            _ => {}
        }
    }
    Reviewed {
        dir,
        terminal: terminal.split_whitespace().join(" "),
        slides,
        charts,
    }
}

/// The values of the first line of any chart whose name has these words.
fn series(found: &Reviewed, name: &str) -> Vec<f64> {
    let texts = |line: Node<'_, '_>, part| {
        let values = below(line, part).flat_map(|it| below(it, "v"));
        Vec::from_iter(values.filter_map(|it| Some(it.text()?.to_owned())))
    };
    let values = found.charts.iter().find_map(|xml| {
        let chart = Document::parse(xml).unwrap();
        let line = below(chart.root(), "ser").find(|it| texts(*it, "tx").concat().contains(name));
        line.map(|line| texts(line, "val"))
    });
    Vec::from_iter(values.expect(name).iter().map(|it| it.parse().unwrap()))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let each = text.split_whitespace();
    each.map(|word| word.trim_matches(|letter: char| !letter.is_alphanumeric()))
        .filter(|word| !word.is_empty())
}

fn first_date(text: &str) -> Option<String> {
    let mut pairs = words(text).tuple_windows();
    let (month, year) = pairs.find(|(month, _)| MONTHS.split(' ').contains(month))?;
    Some(format!("{month} {year}"))
}

/// Those of the decision besides its title, its plan, and the name and the value of each figure.
fn further_words(decision: &Slide) -> usize {
    let notes = decision.boxes.iter().flat_map(|figure| &figure[2..]);
    notes
        .chain(&decision.others)
        .flat_map(|it| words(it))
        .count()
}

/// By service: the date of its first row in each table, but for that of the SLOs, whose rows are loads. What is said to run
/// out or to be exceeded, in any medium, counts for the `first` bottleneck.
fn dates<'a>(found: &Reviewed, first: &'a str) -> BTreeMap<&'a str, Vec<String>> {
    let mut dates = BTreeMap::<_, Vec<_>>::new();
    let mut texts = vec![found.terminal.clone(), read(&found.dir, "out/review.html")];
    for slide in &found.slides {
        for service in ["catalog", "checkout"] {
            let mut rows = slide.rows.iter().filter(|row| !row.contains("| missed"));
            let row = rows.find(|row| words(row).contains(&service));
            let own = dates.entry(service).or_default();
            own.extend(row.and_then(|row| first_date(row)));
        }
        texts.push(slide.title.clone());
        texts.extend(slide.boxes.concat());
        texts.extend(slide.others.clone());
    }
    for text in &texts {
        for phrase in [
            "runs out in ",
            "lacking in ",
            "exceeded in ",
            "missed in ",
            "of CPU in ",
        ] {
            let named = text.split(phrase).skip(1).map(|rest| rest[..8].to_owned());
            dates.entry(first).or_default().extend(named);
        }
    }
    dates
}

/// With the reserve, `catalog` needs 65 × 1.1^5 = 105 a second in June, and `checkout` 4.42 × 1.1^9 = 10.4 in October. Without
/// it, they are full only three months later.
#[test]
fn a_bottleneck_has_the_one_date_on_which_it_lacks_the_reserve() {
    let found = review("", "--growth 10%/month --margin 30%");
    let dates = dates(&found, "catalog");
    for (service, expected) in [("catalog", "Jun 2027"), ("checkout", "Oct 2027")] {
        let own = &dates[service];
        assert!(
            own.len() >= 2 && own.iter().all(|it| it == expected),
            "{dates:?}"
        );
    }
}

/// `catalog` needs 65 × 1.03^15 = 101 a second in April 2028, and is full without the reserve only in 2029. Its capacity may be
/// measured up to 5 % lower, which is two months.
#[test]
fn a_date_beyond_the_plan_counts_the_reserve_too() {
    let found = review("", "--growth 3%/month --margin 30%");
    let own = &dates(&found, "catalog")["catalog"];
    assert!(own.len() >= 2 && own.iter().all_equal(), "{own:?}");
    assert!(
        ["Feb 2028", "Mar 2028", "Apr 2028"].contains(&&*own[0]),
        "{own:?}"
    );
}

/// `checkout` needs 8.5 × 1.3 = 11 a second in February. It is full only in April, and `catalog` never.
#[test]
fn a_changing_mix_has_one_date_too_and_a_line_for_each_workload() {
    let forecast =
        "month,browsers,buyers\n2027-01,50,3.4\n2027-02,41,8.5\n2027-03,41,8.5\n2027-04,33,12";
    let found = review(forecast, "--demand sales.csv --margin 30%");
    let dates = dates(&found, "checkout");
    let own = &dates["checkout"];
    assert!(
        own.len() >= 2 && own.iter().all(|it| it == "Feb 2027"),
        "{dates:?}"
    );
    assert_eq!(dates["catalog"], [""; 0]);

    assert_eq!(series(&found, "Browsers"), [50.0, 41.0, 41.0, 33.0]);
    assert_eq!(series(&found, "Buyers"), [3.4, 8.5, 8.5, 12.0]);
}

/// The autoscaler lets two instances of `catalog` carry up to 198 a second, but the one that a loss leaves carries 100. With the
/// reserve, the demand is 65 × 1.1^5 = 105 in June. Fully scaled out, `catalog` would last all year.
#[test]
fn with_an_autoscaler_the_lines_cross_on_the_date_of_the_bottleneck() {
    let scales = "{min: 2, max: 8, metrics: [{utilization: 90%}]}";
    let found = review_with("", "--growth 10%/month --margin 30%", |model| {
        let model = model.replace("compute: 100ms", "compute: 1ms");
        model.replace("catalog: {", &format!("catalog: {{autoscale: {scales}, "))
    });
    let own = &dates(&found, "catalog")["catalog"];
    assert!(own.iter().all(|it| it == "Jun 2027"), "{own:?}");
    let demand = series(&found, "reserve");
    let first_short = |name| {
        let mut months = series(&found, name).into_iter().zip(&demand);
        months.position(|(capacity, demand)| capacity < *demand)
    };
    assert_eq!(first_short("Today"), Some(5));
    assert_eq!(first_short("with the plan"), None);
}

/// A forecast that begins at twice the model's load gets a warning.
#[test]
fn the_decision_is_short_and_the_next_slide_has_what_it_rests_on() {
    let found = review(
        "month,peak req/s\n2027-01,107\n2027-02,160",
        "--demand sales.csv",
    );
    let [decision, basis, ..] = &found.slides[..] else {
        panic!("{:?}", found.slides)
    };
    let count = further_words(decision);
    assert!(count <= 40, "{count} words in {decision:?}");
    assert!(
        decision.boxes.len() == 3 && decision.rows.len() > 1,
        "{decision:?}"
    );

    let record: serde_json::Value = read(&found.dir, "out/review.json").parse().unwrap();
    let warnings = record["warnings"].as_array().unwrap();
    let count = format!("{} warning", warnings.len());
    assert!(
        decision.others.iter().any(|it| it.starts_with(&count)),
        "{decision:?}"
    );
    assert!(basis.title.starts_with("What this rests on"));
    let has_row = |parts: &[&str]| {
        let mut rows = basis
            .rows
            .iter()
            .map(|row| words(row).join(" ").to_lowercase());
        rows.any(|row| {
            parts
                .iter()
                .all(|part| row.contains(&words(part).join(" ").to_lowercase()))
        })
    };
    for warning in warnings {
        assert!(
            has_row(&[warning.as_str().unwrap()]),
            "{warning}: {basis:?}"
        );
    }
    for workload in ["browsers", "buyers"] {
        assert!(
            has_row(&[workload, "availability ≥ 99 %", "p99 ≤ 2 s"]),
            "{basis:?}"
        );
        assert!(has_row(&[workload, "sales.csv", "peak req/s"]), "{basis:?}");
    }

    // Each workload calls one service.
    let system = found.slides.iter().find(|slide| slide.arrows > 0).unwrap();
    assert_eq!(system.arrows, 2);
    for part in ["browsers", "buyers", "catalog", "checkout"] {
        assert!(
            system.boxes.concat().iter().any(|it| it == part),
            "{system:?}"
        );
    }
}
