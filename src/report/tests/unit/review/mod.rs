//! The headline, the tables, the slides and the record of a review agree.

mod deck;
mod plan;

use crate::unit::media::chart::slide::tests::apart;
use itertools::Itertools;
use media::html::About;
use media::style::Style;
use model::Template;
use std::collections::BTreeMap;
use stormglass_report::review::deck::canvases;
use stormglass_report::review::plan::Plan;
use stormglass_report::review::slides;
use stormglass_report::review::slides::Content;
use stormglass_report::review::words;
use stormglass_report::review::words::load;
use stormglass_report::review::{costs, dates, review_html, review_page};
use study::Progress;
use study::advice::ModelFile;
use study::objectives::Verdict;
use study::review::{Case, Concern, Headroom, Review, ReviewPlan, review};

/// A front end that calls a database and some further services, ten times a second.
struct Shop {
    front_workers: u32,
    database: &'static str,
    database_ms: u32,
    further_services: usize,
    has_zones: bool,
    growth: Option<&'static str>,
}

impl Shop {
    fn text(&self) -> String {
        let Self {
            front_workers,
            database,
            database_ms,
            ..
        } = self;
        let zones = if self.has_zones {
            "zones: {a: {nodes: 1}, b: {nodes: 1}}"
        } else {
            ""
        };
        let check = "discovery: {health_check: {interval: 1s, timeout: 300ms}}";
        let (mut calls, mut services) = (String::new(), String::new());
        for number in 0..self.further_services {
            let name = format!("a-service-with-a-long-name-{number}");
            calls += &format!(", {{call: {name}.get}}");
            services += &format!(
                "  {name}: {{price: 5, {check}, endpoints: {{get: [{{compute: 2ms}}]}}}}\n"
            );
        }
        format!(
            "run: {{duration: 30s, warmup: 5s}}
slo: {{availability: 98%, latency: {{p95: 1s}}}}
failure_rates: {{instance: {{silent: none, slow: none, failing: none}}, node: none, zone: none, part: none, dependency: none, restart: none, bad_push: none}}
policies: {{user: [{{timeout: 3s}}]}}
{zones}
services:
  web: {{instances: 2, workers: {front_workers}, price: 10, {check}, endpoints: {{get: [{{call: db.get}}{calls}]}}}}
  db: {{{database}, price: 30, {check}, endpoints: {{get: [{{compute: {{gamma: {{cv: 0.5, mean: {database_ms}ms}}}}}}]}}}}
{services}workloads: {{users: {{target: web.get, policy: user, arrivals: {{poisson: {{rate: 10/s}}}}}}}}"
        )
    }

    fn check_review(&self) {
        let record = reviewed(&self.text(), self.growth);
        let headroom = record.headroom.as_ref().unwrap();
        check_loads(&record, headroom);
        check_sums(&record);
        check_media(&record, headroom);
    }
}

fn reviewed(text: &str, growth: Option<&str>) -> Review {
    let template =
        Template::of_text(text.to_owned(), "m.yaml".as_ref(), &Default::default()).unwrap();
    let loaded = template.loaded(&[]).unwrap();
    let plan = ReviewPlan {
        effort: Some(0.03),
        growth: growth.map(|text| (text.parse().unwrap(), text.to_owned())),
        ..ReviewPlan::default()
    };
    let file = ModelFile::new("m.yaml", &loaded, &[]);
    review(&template, &loaded, file, &plan, &Progress::new()).unwrap()
}

/// As in the laws: three times the 5 % to which a review is accurate.
const LOAD_MARGIN: f64 = 0.15;

/// A load meets the SLOs in the table if and only if it is within the capacity for that case. Only close to
/// the capacity may their runs disagree, and a warning then says so.
fn check_loads(record: &Review, headroom: &Headroom) {
    let after_loss = |case| headroom.after_loss.iter().find(|loss| loss.case == case);
    let cells = record
        .loads
        .iter()
        .flat_map(|row| row.cells.iter().map(move |cell| (row, cell)));
    for (row, cell) in cells {
        let capacity = match cell.case {
            Case::AllUp => headroom.limit().or(Some(0.0)),
            case => after_loss(case).map(|loss| loss.capacity),
        };
        if let Some((capacity, load)) = capacity.zip(row.load) {
            let is_doubted = record.warnings.iter().any(|text| text.contains("--effort"));
            assert!(
                cell.trial.holds == (load <= capacity)
                    || is_doubted && (load / capacity - 1.0).abs() < LOAD_MARGIN,
                "{:?} at {:?}, {capacity}",
                cell.case,
                row.load
            );
        }
    }
    let mut today = record.peak().unwrap().cells.iter();
    let is_missed =
        today.any(|cell| cell.case == Case::Deployment && cell.trial.verdict == Verdict::Missed);
    assert!(is_missed || !record.concerns.contains(&Concern::Deployments));
}

/// Without autoscalers, the purchases and savings explain the cost of each month. The downtime of the events is that of the year.
fn check_sums(record: &Review) {
    let plan = Plan::of(record).unwrap();
    for (at, month) in plan.timeline.months.iter().enumerate() {
        let sum = plan.ends.cost_today.unwrap() + plan.bought_for(at).cost - month.saved;
        assert!(
            (sum - month.cost.unwrap()).abs() < 1e-6,
            "{sum} for {month:?}"
        );
    }
    let by_service = costs::total(&Vec::from_iter(&record.needs), costs::HORIZON).unwrap();
    assert!((by_service - plan.timeline.months.last().unwrap().cost.unwrap()).abs() < 1e-6);
    let added = plan.ends.horizon.cost.unwrap() - plan.ends.cost_today.unwrap();
    let patched = record.recommendations.iter().filter(|fix| !fix.is_optional);
    let together = record
        .together
        .as_ref()
        .map_or(0.0, |all| all.cost.unwrap());
    for sum in [patched.map(|fix| fix.added_cost.unwrap()).sum(), together] {
        assert!((sum - added).abs() < 1e-6, "{sum} for {added}");
    }
    let downtime = slides::downtime::slide(record).map(|slide| slide.content);
    if let Some((Content::Table(table), risks)) = downtime.zip(record.risks.as_ref()) {
        let minutes = |row: &slides::Row| row.cells[1].text.replace(',', "").parse().unwrap_or(0.0);
        let (sum, year) = (
            table.rows.iter().map(minutes).sum::<f64>(),
            risks.bad_minutes_per_year,
        );
        // Each row is rounded to two digits.
        assert!((sum - year).abs() <= 0.05 * year + 0.1, "{sum} for {year}");
    }
}

/// The values of the record stand in every place that speaks of them.
fn check_media(record: &Review, headroom: &Headroom) {
    let mut media = BTreeMap::from_iter(slides::all(record).iter().map(|slide| {
        let pages = canvases(record, slide);
        let labels = pages.iter().flat_map(|page| apart(slide.name, page));
        (slide.name, labels.map(|label| label.text).join(" "))
    }));
    let page = review_page(
        record,
        &Style {
            color: false,
            width: 80,
            unicode: true,
        },
    );
    assert!(
        page.lines().count() <= stormglass_report::review::TERMINAL_LINES,
        "{page}"
    );
    media.insert("terminal", page.split_whitespace().join(" "));
    media.insert("html", review_html(record, &About::default()));
    let shows = |value: &str, places: &[&str]| {
        for place in ["terminal", "html"].iter().chain(places) {
            assert!(
                media[place].contains(value),
                "no `{value}` in {place}: {}",
                media[place]
            );
        }
    };
    if let Some(limit) = headroom.limit() {
        shows(&load(limit), &["demand", "latency_load"]);
    }
    if let Some(limit) = stormglass_report::review::limit::Limit::planned(record) {
        shows(&load(limit.load), &["decision", "demand"]);
        if let Some(left) = limit.months {
            shows(&dates::when(record, left), &["headroom"]);
        }
    }
    let (first, named) = (
        &headroom.fills[0],
        headroom.capacity.cases[0].bottleneck.as_ref(),
    );
    assert_eq!(
        words::resource(&first.used),
        words::resource(named.unwrap())
    );
    assert!(media["system"].contains(&words::whole_percent(first.used.busy)));
    let left = record.timeline.as_ref().unwrap().fills[0].left_today;
    for place in ["html", "headroom"] {
        let busy = words::whole_percent(first.used.busy / left);
        assert!(media[place].contains(&busy), "{place}");
    }
    assert!(media["headroom"].contains(&load(first.full_at * left)));
    let plan = Plan::of(record).unwrap();
    if let Some(spend) = plan
        .spend(plan.months())
        .filter(|spend| spend.added() != 0.0)
    {
        shows(&costs::digits(spend.added().abs()), &["decision", "spend"]);
    }
    if let Some(sentence) = words::fatal_losses(record).first() {
        let start = sentence.replace('`', "");
        let start = start.split(',').next().unwrap();
        assert!(media["demand"].contains(start), "{}", media["demand"]);
    }
    for fix in stormglass_report::review::fixes::all(record) {
        assert!(
            fix.lowers_capacity_to
                .is_none_or(|lower| media["changes"].contains(&load(lower)))
        );
    }
}

#[test]
fn all_parts_agree_in_the_review_of_many_idle_services() {
    let shop = Shop {
        front_workers: 100,
        database: "instances: 3, workers: 1",
        database_ms: 40,
        further_services: 12,
        has_zones: false,
        growth: None,
    };
    shop.check_review();
}

#[test]
fn all_parts_agree_in_the_review_of_a_database_that_outgrows_its_cores() {
    let shop = Shop {
        front_workers: 100,
        database: "stateful: true, workers: 20, cores: 2",
        database_ms: 100,
        further_services: 0,
        has_zones: true,
        growth: Some("150%/year"),
    };
    shop.check_review();
}

#[test]
fn all_parts_agree_in_the_review_of_a_database_that_cannot_lose_a_zone() {
    let shop = Shop {
        front_workers: 3,
        database: "instances: 2, workers: 20, cores: 1",
        database_ms: 110,
        further_services: 2,
        has_zones: true,
        growth: Some("3%/month"),
    };
    shop.check_review();
}

#[test]
fn all_parts_agree_in_the_review_of_an_overloaded_database() {
    let shop = Shop {
        front_workers: 100,
        database: "workers: 2",
        database_ms: 250,
        further_services: 0,
        has_zones: false,
        growth: Some("3%/month"),
    };
    shop.check_review();
}

#[test]
fn all_parts_agree_in_the_review_of_a_front_end_with_too_few_workers() {
    let shop = Shop {
        front_workers: 1,
        database: "instances: 3, workers: 1",
        database_ms: 120,
        further_services: 0,
        has_zones: false,
        growth: Some("150%/year"),
    };
    shop.check_review();
}

/// Without a health check, half of the requests go to a lost instance of `web`.
#[test]
fn losses_that_leave_no_capacity_have_a_reason() {
    let text = "run: {duration: 60s, warmup: 5s}
slo: {availability: 99.9%}
failure_rates: {instance: none, node: none, zone: none, part: none, dependency: none, restart: none, bad_push: none, surge: none}
policies: {user: [{timeout: 1s}]}
services:
  web: {instances: 2, workers: 2, endpoints: {get: [{compute: 10ms}, {call: db.get}]}}
  db: {stateful: true, workers: 20, endpoints: {get: [{compute: 1ms}]}}
workloads: {users: {target: web.get, policy: user, arrivals: {poisson: {rate: 50/s}}}}";
    let record = reviewed(text, Some("5%/month"));
    let losses = &record.headroom.as_ref().unwrap().after_loss;
    let web = losses
        .iter()
        .find(|loss| loss.without == "instance:web-1")
        .unwrap();
    assert_eq!(
        (web.capacity, &web.unaware[..]),
        (0.0, &["web".to_owned()][..])
    );
    assert_eq!(words::fatal_losses(&record).len(), losses.len());
}

/// Without `db`, only the 0.5 % of requests that miss the cache fail, but the SLO allows a tenth of that.
#[test]
fn a_single_instance_that_the_slos_need_is_a_point_of_failure() {
    let text = "run: {duration: 60s, warmup: 5s}
slo: {availability: 99.95%}
failure_rates: {instance: none, node: none, zone: none, part: none, dependency: none, restart: none, bad_push: none, surge: none}
policies: {user: [{timeout: 1s}]}
services:
  web:
    instances: 2
    workers: 200
    discovery: {health_check: {interval: 1s, timeout: 300ms}}
    endpoints: {get: [{compute: 1ms}, {cache: {hit_ratio: 99.5%, miss: [{call: db.get}]}}]}
  db: {stateful: true, workers: 20, endpoints: {get: [{compute: 1ms}]}}
workloads: {users: {target: web.get, policy: user, arrivals: {poisson: {rate: 100/s}}}}";
    assert_eq!(reviewed(text, None).single_points_of_failure, ["db"]);
}

#[test]
fn a_lower_capacity_is_not_called_a_gain() {
    assert_eq!(
        words::capacity_change(182.0, 90.4),
        "halves capacity (182 → 90.4 req/s)"
    );
    assert_eq!(
        words::capacity_change(182.0, 145.0),
        "lowers capacity by 20 % (182 → 145 req/s)"
    );
}
