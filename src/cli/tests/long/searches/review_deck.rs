//! The deck, the page and the terminal give a bottleneck the same date.

use crate::fixtures::review_deck::{Reviewed, below, review, review_with, words};
use crate::support::read;
use itertools::Itertools;
use roxmltree::{Document, Node};
use std::collections::BTreeMap;

const MONTHS: &str = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec";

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

fn first_date(text: &str) -> Option<String> {
    let mut pairs = words(text).tuple_windows();
    let (month, year) = pairs.find(|(month, _)| MONTHS.split(' ').contains(month))?;
    Some(format!("{month} {year}"))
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
