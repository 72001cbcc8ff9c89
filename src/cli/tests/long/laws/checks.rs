//! The laws. Only a contradiction beyond the stated confidence violates one: `unclear` contradicts nothing.
//!
//! Two 95 % intervals lie on opposite sides of a target at most once in 800 times, if the true value is at the target.

use super::readings::*;
use super::subject::{COMMANDS, Subject};
use serde_json::Value;
use std::{collections::BTreeSet, fs};

pub(crate) const LAWS: [fn(&Subject, &mut Findings); 9] = [
    verdicts_agree,
    advice_keeps_its_promise,
    capacity_separates_met_from_missed,
    relieving_the_bottleneck_raises_capacity,
    commands_accept_what_run_accepts,
    quantities_have_one_value,
    super::ranks::rankings_agree,
    super::ranks::chance_is_no_difference,
    super::ranks::compare_agrees_with_the_fixes,
];

/// How far outside the interval of a capacity `run` is asked: three times the 5 % to which a review is accurate.
const LOAD_MARGIN: f64 = 0.15;
/// A run of a minute cannot tell an overload of a few percent from a long queue, so runs of different lengths
/// may put the end of an interval this far from each other, and from the utilization law.
const OVERLOAD_MARGIN: f64 = 0.05;
/// A resource is close to the bottleneck if it is full at no more than this multiple of the load.
const CLOSE_FACTOR: f64 = 1.25;
/// With common random numbers, a capacity that grows by a smaller factor has not moved.
const MIN_GAIN_FACTOR: f64 = 1.02;
/// How every printed command begins.
const RUN: &str = "stormglass run m.yaml";

/// What one law found in one model.
#[derive(Default)]
pub(crate) struct Findings {
    pub(crate) checks: usize,
    pub(crate) violations: BTreeSet<String>,
}

impl Findings {
    pub(crate) fn forbid(&mut self, is_violated: bool, message: String) {
        self.checks += 1;
        self.violations.extend(is_violated.then_some(message));
    }

    pub(crate) fn refute(&mut self, claim: &str, evidence: Option<String>) {
        let is_violated = evidence.is_some();
        self.forbid(
            is_violated,
            format!("{claim}, but {}", evidence.unwrap_or_default()),
        );
    }

    fn compare(&mut self, command: &str, slos: &Value, run: &Value) {
        // While a backlog grows, metrics get worse with the length of the run, which a search may extend.
        let is_growing = list(&run["slo"])
            .iter()
            .any(|slo| slo["objective"] == "growth");
        for slo in list(slos) {
            if let Some(other) = same_slo(&run["slo"], slo) {
                let verdicts = [slo, other].map(|slo| string(&slo["verdict"]));
                let differ =
                    verdicts == ["met", "missed"] || (verdicts == ["missed", "met"] && !is_growing);
                let [slo, other] = [slo, other].map(describe);
                self.forbid(differ, format!("{command} has {slo}, but run has {other}"));
            }
        }
    }
}

/// Law 1: every command gives the same verdict, and no search overlooks a setting that it found to meet the SLOs.
fn verdicts_agree(subject: &Subject, findings: &mut Findings) {
    let run = subject.run("");
    if subject
        .facts
        .as_ref()
        .is_some_and(|facts| facts.exhausts_budget)
    {
        let is_met = |slo: &&Value| {
            slo["workload"] == "buyers"
                && slo["objective"] == "availability"
                && slo["verdict"] == "met"
        };
        let met = list(&run["slo"]).iter().find(is_met);
        findings.refute("failures go on for ever", met.map(describe));
    }
    let compared = &subject.ask("compare").json["settings"][0]["objectives"];
    findings.compare("compare", &compared["objectives"], &run);
    let size = &subject.ask("size").json;
    if size["held_at"].is_null() {
        findings.compare("size", &size["today"]["objectives"], &run);
    }
    let tune = &subject.ask("tune").json;
    if tune["today"]["case"] == "" {
        findings.compare("tune", &tune["today"]["objectives"], &run);
    }
    if tune["outcome"] == "nothing_meets" {
        let met = list(&tune["tried"])
            .iter()
            .find(|tried| tried["verdict"] == "met");
        let evidence = met.map(|tried| format!("lists {} as met", tried["settings"]));
        findings.refute("tune finds nothing", evidence);
    }
    if let Some(peak) = subject.at_peak(&Value::Null) {
        let run = subject.run(&(subject.without_faults() + &peak));
        for row in list(&subject.ask("review").json["loads"]) {
            if row["level"] == "today" || row["level"] == "peak" {
                findings.compare("review", &row["cells"][0]["objectives"], &run);
            }
        }
    }
    explanation_agrees(&subject.ask("explain").json, &run, findings);
}

fn explanation_agrees(explanation: &Value, run: &Value, findings: &mut Findings) {
    let headline = &explanation["diagnosis"]["slo"];
    findings.compare("explain", headline, run);
    if explanation["search"]["outcome"] == "not_needed" {
        findings.refute("explain needs no fix", miss(run));
    }
    let figures = fixes(explanation).flat_map(|fix| list(&fix["figures"]));
    for figure in figures.filter(|figure| figure["was"] == "missed") {
        // If both rest on the same runs, the value of a missed SLO cannot be within its target.
        let within = same_slo(headline, figure).filter(|slo| slo["met"] == true);
        let evidence = within.map(|slo| format!("diagnoses {}", describe(slo)));
        findings.refute("explain fixes a miss", evidence);
    }
}

pub(crate) fn fixes(explanation: &Value) -> impl Iterator<Item = &Value> {
    let reworks = list(&explanation["search"]["reworks"]);
    list(&explanation["cures"]).iter().chain(reworks)
}

/// Law 2: every printed command and patch gives what was promised, and breaks nothing that worked without faults.
fn advice_keeps_its_promise(subject: &Subject, findings: &mut Findings) {
    let answers = ["explain", "size", "tune", "review"].map(|command| subject.ask(command));
    let [explanation, size, tune, review] = answers.each_ref().map(|answer| &answer.json);
    let mut advised = vec![
        ("size", size, size["best"]["verdict"] == "met"),
        ("size", &size["remedy"], size["remedy"]["helps"] == true),
        ("tune", tune, tune["best"]["verdict"] == "met"),
        ("review", review, false),
    ];
    advised.extend(fixes(explanation).map(|fix| ("explain", fix, fix["sure"] == true)));
    advised.extend(
        list(&review["recommendations"])
            .iter()
            .map(|change| ("review", change, false)),
    );
    let calm = subject.without_faults();
    let before = subject.run(&calm);
    for (index, (source, advice, promises_slos)) in advised.into_iter().enumerate() {
        let Some(command) = advice["command"].as_str() else {
            continue;
        };
        let options = command
            .strip_prefix(RUN)
            .expect("a command that runs the model");
        let claim = format!("{source} advises{options}");
        let printed = subject.json(&format!("{command} --replications 1"));
        findings.forbid(printed.is_null(), format!("{claim}, which does not run"));
        if let Some(patch) = advice["patch"].as_str() {
            fs::write(subject.path("m.patch"), patch).unwrap();
            let patched = subject.json(&format!(
                "cp m.yaml own && git apply -p0 m.patch && mv m.yaml {index}.yaml && mv own m.yaml && stormglass run {index}.yaml --replications 1"
            ));
            let differs = patched["workloads"] != printed["workloads"];
            findings.forbid(differs, format!("{claim}, but its patch runs differently"));
        }
        let after = subject.run(&format!("{options} {calm}"));
        if promises_slos {
            findings.refute(&claim, miss(&subject.run(options)));
            findings.refute(&claim, added_failures(&before, &after));
        }
        let was_met =
            |slo| same_slo(&before["slo"], slo).is_some_and(|slo| slo["verdict"] == "met");
        let broken = list(&after["slo"])
            .iter()
            .find(|slo| slo["verdict"] == "missed" && was_met(slo));
        findings.refute(
            &claim,
            broken.map(|slo| format!("without faults {}", describe(slo))),
        );
    }
    reviewed_changes_carry_their_load(subject, review, findings);
}

fn reviewed_changes_carry_their_load(subject: &Subject, review: &Value, findings: &mut Findings) {
    let (capacity, advice) = (
        number(&review["together"]["capacity"]),
        &review["together"]["advice"],
    );
    if let Some(changes) = string(&advice["command"]).strip_prefix(RUN)
        && let Some(peak) = subject.at_peak(&advice["settings"])
        && capacity > 0.0
    {
        let options = format!("{changes} {}{peak}", subject.without_faults());
        // This capacity has no interval, so the margin must cover that as well.
        let load = capacity * (1.0 - LOAD_MARGIN).powi(2);
        let claim = format!("review promises {capacity:.1}/s with{changes}");
        findings.refute(&claim, overload(subject, &options, load));
    }
}

/// What shows that the model cannot carry `load`.
fn overload(subject: &Subject, options: &str, load: f64) -> Option<String> {
    let run_at = |load: f64| subject.run(&format!("{options} --load {load:.4}/s"));
    let run = run_at(load);
    let evidence = miss(&run).or_else(|| added_failures(&run_at(load / 8.0), &run))?;
    Some(format!("at {load:.1}/s {evidence}"))
}

/// Law 3: `run` meets the SLOs below a capacity and misses them above, and no capacity exceeds the utilization law.
fn capacity_separates_met_from_missed(subject: &Subject, findings: &mut Findings) {
    let stated = &subject.ask("capacity").json["cases"][0];
    let calm = &subject.calm_capacity("");
    let reviewed = &subject.ask("review").json["headroom"]["capacity"]["cases"][0];
    for (source, case, faults) in [
        ("capacity", stated, String::new()),
        ("capacity --calm", calm, subject.without_faults()),
        ("review", reviewed, subject.without_faults()),
    ] {
        let (low, high) = (number(&case["low"]), number(&case["high"]));
        let claim = format!("{source} states {}", interval(case));
        if let Some(max) = subject.facts.as_ref().map(|facts| facts.max_capacity) {
            let message = format!("{claim}, but the utilization law allows {max:.1}/s");
            let is_impossible = low > max * (1.0 + OVERLOAD_MARGIN);
            findings.forbid(is_impossible, message);
            if is_impossible {
                continue;
            }
        }
        let Some(peak) = subject.at_peak(&Value::Null) else {
            continue;
        };
        let peak = format!("{faults}{peak}");
        // A review is about the steady peak. `capacity` may also be right about the model as it is written.
        let written = if source == "review" { &peak } else { &faults };
        if low > 0.0 {
            let below = |options| overload(subject, options, low * (1.0 - LOAD_MARGIN));
            findings.refute(&claim, below(&peak).and_then(|_| below(written)));
        }
        if high > 0.0 {
            let load = high * (1.0 + LOAD_MARGIN);
            let above = |options| meets(&subject.run(&format!("{options} --load {load:.4}/s")));
            let message = format!("{claim}, but run meets the SLOs at {load:.1}/s");
            findings.forbid(above(&peak) && above(written), message);
        }
    }
    if !calm.is_null() && !reviewed.is_null() {
        let exceeds = |one: &Value, other: &Value| {
            number(&one["low"]) > number(&other["high"]) * (1.0 + OVERLOAD_MARGIN)
        };
        let differ = exceeds(calm, reviewed) || exceeds(reviewed, calm);
        let [calm, reviewed] = [calm, reviewed].map(interval);
        findings.forbid(
            differ,
            format!("review states {reviewed}, but capacity --calm {calm}"),
        );
    }
}

fn interval(case: &Value) -> String {
    let [capacity, low, high] = ["capacity", "low", "high"].map(|key| number(&case[key]));
    format!("{capacity:.1}/s ({low:.1}..{high:.1})").replace("NaN", "?")
}

/// Law 4: relieving the named bottleneck raises the capacity, unless another is named as close.
fn relieving_the_bottleneck_raises_capacity(subject: &Subject, findings: &mut Findings) {
    let before = subject.calm_capacity("");
    let fills = &subject.ask("review").json["headroom"]["fills"];
    let [first, second] = [0, 1].map(|rank| number(&fills[rank]["full_at"]));
    let is_close = (first / CLOSE_FACTOR..=first * CLOSE_FACTOR).contains(&second);
    if before["capacity"].is_null() || is_close {
        return;
    }
    let Some(relief) = relief(subject, &before["bottleneck"]) else {
        return;
    };
    let after = subject.calm_capacity(&format!("--set '{relief}'"));
    // The estimate must stand still, and the interval must rule out that the next limit is far away.
    let capacity = number(&before["capacity"]);
    let is_stuck = number(&after["capacity"]) < capacity * MIN_GAIN_FACTOR
        && number(&after["high"]) < capacity * CLOSE_FACTOR;
    if !after.is_null() {
        let [before, after] = [&before, &after].map(interval);
        findings.forbid(
            is_stuck,
            format!("capacity is {before}, and {after} with {relief}"),
        );
    }
}

/// The setting that makes a resource plentiful, if its path is known.
fn relief(subject: &Subject, bottleneck: &Value) -> Option<String> {
    let name = |key: &str| bottleneck[key].as_str();
    let service = format!("services.{}", name("service")?);
    let path = match name("limit").or(name("resource"))? {
        "rate_limit" => return Some(format!("{service}.admission.rate_limit=null")),
        "workers" => format!("{service}.workers"),
        "cores" if name("node").is_none() => format!("{service}.cores"),
        "connections" => format!("{service}.pools.{}.size", name("pool")?),
        "partition" => format!("queues.{}.partitions", name("queue")?),
        "prefetch" => format!("queues.{}.prefetch", name("queue")?),
        "locks" if subject.facts.is_some() => {
            "services.web.endpoints.buy.1.transaction.keys.count".into()
        }
        _ => return None,
    };
    Some(format!("{path}=1000"))
}

/// Law 5: what `run` accepts, every command accepts, unless the model lacks what the command is about.
fn commands_accept_what_run_accepts(subject: &Subject, findings: &mut Findings) {
    let run = subject.ask("run");
    assert!(!run.json.is_null(), "{}: {}", subject.name, run.error);
    let facts = subject.facts.as_ref();
    for (command, ..) in COMMANDS {
        let may_refuse = match command {
            "tune" => facts.is_none_or(|facts| !facts.has_tunable_policy),
            "stability" => facts.is_none_or(|facts| !facts.has_passing_fault),
            "size" => facts.is_none(),
            "capacity" => !subject.yaml.contains("arrivals:"),
            _ => false,
        };
        let answer = subject.ask(command);
        let (code, error) = (answer.code, &answer.error);
        let is_sound = match code {
            // 4 is a result that is less precise than was asked for.
            Some(0 | 4) => !answer.json.is_null(),
            Some(2) => may_refuse && !error.is_empty(),
            _ => false,
        };
        findings.forbid(!is_sound, format!("{command} exits with {code:?}: {error}"));
    }
}

/// Law 6: a quantity has one value in the terminal, the JSON, the slides and the page.
fn quantities_have_one_value(subject: &Subject, findings: &mut Findings) {
    if !subject.is_drawn {
        return;
    }
    let [run, capacity, review] = ["run", "capacity", "review"].map(|command| subject.ask(command));
    let reviewed = &review.json["headroom"]["capacity"]["cases"][0];
    // The capacity with the patch is shown only if it is clearly higher.
    let planned = Some(&review.json["together"]["capacity"])
        .filter(|planned| number(planned) > 1.1 * number(&reviewed["capacity"]))
        .unwrap_or(&Value::Null);
    let mut quantities = vec![
        (
            "capacity",
            number(&capacity.json["cases"][0]["capacity"]),
            "/s",
        ),
        ("review", number(&reviewed["capacity"]), "/s"),
        ("review", number(planned), "/s"),
    ];
    for slo in list(&run.json["slo"]) {
        if slo["objective"] == "availability" {
            quantities.push(("run", 100.0 * number(&slo["value"]), "%"));
        }
    }
    for (command, value, unit) in quantities.into_iter().filter(|(_, value, _)| *value > 0.0) {
        subject.shell(&format!("stormglass report {command}"), None);
        let page = subject.read(&format!("{command}/report.html"));
        let places = [("terminal", &subject.ask(command).text), ("page", &page)];
        // The fixes of a review are only on its page.
        for (place, text) in places
            .into_iter()
            .skip(usize::from(value == number(planned)))
        {
            let is_shown = numbers_before(text, unit)
                .iter()
                .any(|digits| is_rounded(digits, value));
            findings.forbid(
                !is_shown,
                format!("{command} has {value:.2}{unit} in its JSON, but not in its {place}"),
            );
        }
    }
    slides_show_known_loads(subject, &review.json, findings);

    // The terminal has a fix's verdict only as these words.
    let explanation = subject.ask("explain");
    let shown = ["still miss", "break the", "breaks the"]
        .map(|words| explanation.text.matches(words).count());
    let shown: usize = shown.iter().sum();
    let all = fixes(&explanation.json).chain(list(&explanation.json["search"]["partial"]));
    let figures = all.flat_map(|fix| list(&fix["figures"]));
    let unmet = figures.filter(|figure| figure["verdict"] != "met").count();
    findings.forbid(
        shown > unmet,
        format!("explain prints {shown} misses of fixes, but its JSON has {unmet}"),
    );
}

/// Only the title of a slide is text; the other letters are drawn as paths.
fn slides_show_known_loads(subject: &Subject, review: &Value, findings: &mut Findings) {
    let case = &review["headroom"]["capacity"]["cases"][0];
    let mut known = vec![
        &case["capacity"],
        &review["headroom"]["fills"][0]["full_at"],
    ];
    if case["capacity"].is_null() {
        known.extend([&case["low"], &case["high"]]);
    }
    known.extend(
        list(&review["timeline"]["fills"])
            .iter()
            .map(|fill| &fill["full_at"]),
    );
    known.extend(list(&review["loads"]).iter().map(|row| &row["load"]));
    for slide in ["decision", "demand", "headroom", "latency_load"] {
        for digits in numbers_before(&subject.read(&format!("review/{slide}.svg")), "/s") {
            let is_known = known.iter().any(|load| is_rounded(&digits, number(load)));
            findings.forbid(
                !is_known,
                format!(
                    "the slide {slide} shows {digits}/s, but the JSON has {}",
                    interval(case)
                ),
            );
        }
    }
}
