//! The sums, pages and files of timelines that are written by hand.

use super::deck::SHOP;
use itertools::Itertools;
use media::html::About;
use media::style::Style;
use serde_json::{Value, json};
use stormglass_report::review::plan::{Plan, Spend};
use stormglass_report::review::{
    TERMINAL_LINES, deck, plan_files, review_html, review_page, slides,
};
use study::review::Review;

/// It starts in Nov 2030 at a cost of 1,234. A purchase is its first month, its last, and its cost.
fn planned(costs: &[u32], purchases: &[(usize, Option<usize>, u32)]) -> Review {
    let months = (0..).zip(costs).map(|(at, cost)| {
        json!({"month": SHOP.start.unwrap().after(at.into()), "load": 6, "cost": cost, "holds": true})
    });
    let steps = purchases
        .iter()
        .map(|(first, ..)| json!({"first": first, "settings": {}, "patch": format!("{first}")}));
    let purchases = purchases.iter().map(|(first, last, cost)| {
        let amount = json!({"name": format!("a-long-name-{cost}"), "unit": "instances", "from": 2, "to": 3});
        json!({"first": first, "last": last, "cost": cost, "amount": amount, "change": "", "reason": "growth"})
    });
    let mut record = json!(*SHOP);
    record["timeline"] = json!({
        "margin": 0.05, "is_dated": true, "spared": [],
        "months": Value::from_iter(months), "purchases": Value::from_iter(purchases), "steps": Value::from_iter(steps),
    });
    serde_json::from_value(record).unwrap()
}

/// An autoscaler adds 10 from month 6 on.
fn seasonal() -> Review {
    let costs = [
        1334, 1334, 1334, 1634, 1634, 1334, 1344, 1344, 1344, 1344, 1344, 1344, 2244,
    ];
    planned(
        &costs,
        &[(0, None, 100), (3, Some(4), 300), (12, None, 900)],
    )
}

#[test]
fn the_year_sums_twelve_months_in_the_period_of_the_prices() {
    let mut record = seasonal();
    for (currency, periods) in [
        ("EUR", Some(1.0)),
        ("USD/hour", Some(730.0)),
        ("EUR/sprint", None),
    ] {
        record.currency = Some(currency.to_owned());
        let plan = Plan::of(&record).unwrap();
        let expected = periods.map(|periods| Spend {
            today: periods * 12.0 * 1234.0,
            purchases: periods * (12.0 * 100.0 + 2.0 * 300.0),
            savings: 0.0,
            autoscaling: periods * 6.0 * 10.0,
        });
        assert_eq!(plan.spend(plan.months()), expected);
    }
}

#[test]
fn each_step_is_a_patch_and_each_purchase_a_row() {
    let files = plan_files(&Plan::of(&seasonal()).unwrap()).unwrap();
    let patches = Vec::from_iter(files[1..].iter().map(|file| (&*file.name, &*file.bytes)));
    assert_eq!(
        patches,
        [
            ("plan-2030-11.patch", &b"0"[..]),
            ("plan-2031-02.patch", b"3"),
            ("plan-2031-11.patch", b"12")
        ]
    );
    let row = csv::Reader::from_reader(&*files[0].bytes)
        .records()
        .nth(1)
        .unwrap()
        .unwrap();
    assert_eq!([&row[0], &row[1], &row[7]], ["2031-02", "2031-03", "300"]);
}

/// Folders of older versions have no amounts in their steps.
#[test]
fn a_step_starts_from_the_month_before() {
    let record = seasonal();
    let steps = Plan::of(&record).unwrap().steps().into_iter();
    assert_eq!(
        Vec::from_iter(steps.map(|step| (
            step.month,
            step.amounts[0].from,
            step.amounts[0].to,
            step.cost.unwrap()
        ))),
        [
            (0, 2.0, 3.0, 100.0),
            (3, 2.0, 3.0, 300.0),
            (5, 3.0, 2.0, -300.0)
        ]
    );
}

#[test]
fn a_long_plan_keeps_its_decision_to_one_slide_and_one_screen_and_loses_no_cost() {
    let purchases = Vec::from_iter((1..=120).map(|cost| (cost as usize / 4 * 2, None, cost)));
    let record = planned(&[9000; 61], &purchases);
    let slides = slides::of_deck(&record);
    assert!(deck::fits(&record, &slides[0]) && slides[2].name == "plan");
    let style = Style {
        color: false,
        width: 80,
        unicode: true,
    };
    assert!(review_page(&record, &style).lines().count() <= TERMINAL_LINES);
    let plan = Plan::of(&record).unwrap();
    for rows in [1, 4, 14] {
        let costs = plan
            .rows(rows, 1)
            .into_iter()
            .map(|row| row.cost.replace(|sign: char| !sign.is_ascii_digit(), ""));
        assert_eq!(
            costs.map(|cost| cost.parse::<u32>().unwrap()).sum::<u32>(),
            120 * 121 / 2
        );
    }
}

#[test]
fn a_record_without_a_timeline_has_two_steps_and_a_stopped_one_has_none() {
    let mut stored = json!(*SHOP);
    stored.as_object_mut().unwrap().remove("timeline");
    let mut record: Review = serde_json::from_value(stored).unwrap();
    let plan = Plan::of(&record).unwrap();
    assert_eq!(
        Vec::from_iter(plan.months().map(|month| plan.bought_for(month).cost)),
        [0.0, 617.0]
    );
    (record.plan, record.together) = (None, None);
    for stopped in [record, Review::default()] {
        let all = slides::all(&stopped);
        assert!(all[0].name == "decision" && all.iter().all(|slide| slide.name != "plan"));
        assert!(deck::deck(&stopped, &all).is_ok());
    }
}

#[test]
fn the_decision_has_no_purchase_for_a_bottleneck_that_may_be_another() {
    let mut record = json!(seasonal());
    let shows_purchases = |record: &Value| {
        let record: Review = serde_json::from_value(record.clone()).unwrap();
        let slides::Content::Table(table) = slides::decision::in_full(&record).content else {
            panic!()
        };
        [
            !table.rows.is_empty(),
            review_page(&record, &Style::default()).contains("a-long-name"),
        ]
    };
    assert_eq!(shows_purchases(&record), [true; 2]);
    record["assumptions"] = json!({
        "values": [], "figures": [], "models": 0, "replications": 0,
        "depends": [{
            "metric": "bottleneck", "unit": "per_s",
            "as_assumed": "a", "otherwise": "b", "depends_on": [], "more": 0,
        }],
    });
    assert_eq!(shows_purchases(&record), [false; 2]);
}

/// The rows of the slide on what the decision rests on.
fn basis(record: &Review) -> Vec<[String; 2]> {
    let slides::Content::Table(table) = slides::of_deck(record).remove(1).content else {
        panic!()
    };
    let rows = table.rows.iter();
    rows.map(|row| [0, 1].map(|at| row.cells[at].text.clone()))
        .collect()
}

#[test]
fn all_media_name_the_sheet_the_column_and_the_unit_of_a_forecast() {
    let mut stored = json!(planned(&[1234; 2], &[]));
    stored["growth"] = Value::Null;
    let timeline = &mut stored["timeline"];
    timeline["demand_file"] = json!("finance/sales.xlsx");
    timeline["demand_sheet"] = json!("Plan B");
    timeline["demand_total"] = json!({"name": "Sum", "unit": "req/h"});
    timeline["workloads"] = json!([
        {"name": "buyers", "has_forecast": true, "column": {"name": "Orders", "unit": "req/min"}, "loads": [1, 2]},
        {"name": "bots", "has_forecast": false, "loads": [5, 4]},
    ]);
    let record: Review = serde_json::from_value(stored.clone()).unwrap();
    let row = |record: &Review, name: &str| {
        let mut rows = basis(record).into_iter();
        rows.find(|[topic, _]| topic.ends_with(name)).unwrap()[1].clone()
    };
    let page = review_page(&record, &Style::default());
    let media = [
        page.split_whitespace().join(" "),
        review_html(&record, &About::default()),
    ];
    for (name, own, other) in [
        ("buyers", "“Orders” in req/min", "Sum"),
        ("bots", "“Sum” in req/h", "Orders"),
    ] {
        let row = row(&record, name);
        assert!(!row.contains(other), "{row}");
        for text in media.iter().chain([&row]) {
            assert!(
                text.contains("sales.xlsx, sheet “Plan B”") && text.contains(own),
                "{text}"
            );
        }
    }
    stored["timeline"]["demand_total"] = Value::Null;
    let row = row(&serde_json::from_value(stored).unwrap(), "bots");
    assert!(
        row.contains("no forecast") && !row.contains("sales"),
        "{row}"
    );
}

#[test]
fn every_warning_is_listed_and_those_on_resilience_are_not_counted() {
    let mut record = seasonal();
    record.warnings = Vec::from_iter((0..30).map(|number| format!("Doubt {number}")));
    record.timeline.as_mut().unwrap().warnings_of_risks = record.warnings[23..].to_vec();
    assert!(slides::of_deck(&record)[0].notes[0].starts_with("23 warnings"));
    let rows = basis(&record);
    for warning in &record.warnings {
        assert!(
            rows.iter().any(|[_, text]| *text == format!("{warning}.")),
            "{warning}"
        );
    }
}
