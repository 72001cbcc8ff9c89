//! Reads metrics, as Prometheus has them: answers of its API, `/metrics` pages, and tables of Grafana.
//!
//! `meaning` finds the metrics of requests by type, unit and labels, and `families` refines that.
//! Without traces, metrics give the services their endpoints, by
//! one estimation for all families. Beside traces they give what those do not show: rates, CPU usage and the platform.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod account;
mod answer;
mod calls;
mod cpu;
mod families;
mod gateways;
mod guess;
mod handlers;
pub mod histogram;
mod labels;
mod meaning;
mod members;
pub mod moments;
mod named;
mod naming;
mod occupancy;
mod operations;
mod order;
mod page;
mod platform;
mod profile;
mod query;
mod redaction;
pub mod regression;
mod series;
mod silent;
mod store;
mod table;
mod tally;
mod targets;
mod timeline;
mod traffic;
mod workloads;

pub use account::add_guessed_limits;
pub use answer::is_answer;
pub use meaning::Description;
pub use named::NamedMetric;
pub use query::{Catalog, MetricQuery};
pub use redaction::Redaction;

use calls::Calls;
use families::Side;
use handlers::Evidence;
use naming::{Hosts, Naming};
use operations::Operations;
use recordings::prometheus;
use series::{Series, seconds};
use std::io::BufRead;
use store::{Recording, Store};
use system::{Origin, ParseError, Service, Step, System};
use timeline::{Timeline, merged};
use traffic::Traffic;

/// The name of the format of answers.
const ANSWERS: &str = "Prometheus";

/// Why a part of an answer is refused.
pub const CUT_OFF: &str =
    "the file ends in the middle of the JSON: the download may have been cut off; ask again";

/// The metrics of the files that were read so far.
#[derive(Default)]
pub struct MetricFiles {
    store: Store,
    pages: Vec<page::Page>,
}

/// The metrics of all files.
pub struct Metrics {
    recording: Recording,
    /// Whether the time between pages is a guess.
    is_time_guessed: bool,
    /// Whether they give services their endpoints.
    has_outline: bool,
}

impl MetricFiles {
    pub fn new(named: &[NamedMetric]) -> Self {
        let mut files = Self::default();
        files.store.named = named.to_vec();
        files
    }

    /// Adds answers in JSON, and returns the name of their format.
    pub fn add_answers(
        &mut self,
        name: &str,
        content: &mut dyn BufRead,
    ) -> Result<&'static str, ParseError> {
        let answers = prometheus::parse(content).map_err(|error| ParseError {
            line: error.line(),
            message: if error.is_eof() {
                CUT_OFF.into()
            } else {
                "this is not a Prometheus response with series: save the response of `query_range` unchanged"
                    .into()
            },
        })?;
        answer::add(name, answers, &mut self.store);
        Ok(ANSWERS)
    }

    /// Adds a page or a table, and returns the name of its format; `None` if the text is neither.
    pub fn add_text(&mut self, name: &str, text: &str) -> Result<Option<&'static str>, ParseError> {
        if page::is_page(text) {
            let message = "this line of a page of metrics is not `name{label=\"value\"} number`: save the page again".into();
            self.pages
                .push(page::Page::parse(name, text).map_err(|line| ParseError { line, message })?);
            Ok(Some("a page of metrics"))
        } else if name.to_ascii_lowercase().ends_with(".csv") || table::is_table(text) {
            table::add(name, text, &mut self.store)?;
            Ok(Some("rates over time"))
        } else {
            Ok(None)
        }
    }

    /// Keeps the series of these namespaces, or of all. Adds the services that were timed, unless traces have given some.
    pub fn add(mut self, namespaces: &[String], has_rate: bool, system: &mut System) -> Metrics {
        let has_traces = !system.services.is_empty();
        let one_is_enough = has_rate && !has_traces && self.store.is_empty();
        let is_time_guessed = page::add(self.pages, one_is_enough, &mut self.store);
        let is_chosen = |series: &Series| {
            let own = [Side::Server, Side::Client].map(|side| naming::namespace(series, side));
            namespaces.is_empty()
                || own
                    .iter()
                    .any(|own| own.is_none_or(|own| namespaces.iter().any(|it| it == own)))
        };
        let recording = self.store.finish(&is_chosen, system);
        if !has_traces {
            members::outline(&recording, system);
        }
        Metrics {
            recording,
            is_time_guessed,
            has_outline: !has_traces && !system.services.is_empty(),
        }
    }
}

impl Metrics {
    /// Adds all else, once the configuration is read. `rate` is that of all workloads, if the user has said it.
    pub fn measure(self, hosts: Hosts<'_>, rate: Option<f64>, system: &mut System) {
        if self.recording.is_empty() {
            return;
        }
        let mut naming = Naming::new(hosts);
        let known = system.services.len();
        let mut traffic = Traffic::new(&self.recording, &mut naming, system);
        if !self.has_outline {
            let callees = Vec::from_iter(system.services.drain(known..).map(|it| it.name));
            system.note_list(
                &callees,
                "only metrics of their callers show them: they are left out",
            );
        }
        let mut servers = traffic.servers();
        servers.retain(|_, _| known > 0);
        platform::add(&self.recording, &servers, &naming, system);
        let cpu = cpu::add(&self.recording, &naming, system);
        if !self.has_outline {
            let has_traces = !system.workloads.is_empty();
            let mut tallies = traffic.served.values().flatten();
            if has_traces && tallies.any(|(_, tally)| tally.has_times()) {
                system.note("times", "durations and errors are those of the traces: those in the metrics are not used");
            }
            account::add(&traffic, system);
            occupancy::add(&self.recording, (&traffic, &cpu), &naming, None, system);
            return workloads::add_rates(&traffic, system);
        }
        traffic.keep_timed(system);
        account::add(&traffic, system);
        let tallies = traffic.served.values().flat_map(|routes| routes.values());
        let timeline = Timeline::new(&Vec::from_iter(tallies));
        let calm = merged(&timeline.calm);
        occupancy::add(
            &self.recording,
            (&traffic, &cpu),
            &naming,
            Some(&calm),
            system,
        );
        self.estimate(&traffic, &cpu, &timeline, rate, system);
        account::add_missing(&traffic, &cpu, system);
    }

    /// Without traces: the endpoints of the services, and their load.
    fn estimate(
        &self,
        traffic: &Traffic,
        cpu: &cpu::Cpu,
        timeline: &Timeline,
        rate: Option<f64>,
        system: &mut System,
    ) {
        let operations = &Operations::new(traffic, &timeline.calm, system);
        let calls = &Calls::new(operations, traffic, &timeline.calm, system);
        for Service { endpoints, .. } in &mut system.services {
            if endpoints.iter().any(|it| it.steps == [Step::Traced(0)]) {
                endpoints.clear();
            }
        }
        let mut evidence = Evidence {
            traffic,
            timeline,
            operations,
            calls,
            cpu,
            sampling: 1.0,
        };
        let factor = rate
            .map(|rate| rate / evidence.rate())
            .filter(|factor| factor.is_finite());
        if operations
            .all
            .iter()
            .any(|operation| operation.tally.family.is_of_spans)
        {
            evidence.sampling = factor.unwrap_or(1.0);
            if factor.is_none() {
                system.note("rates", "metrics of spans count only those that were sampled: if not all are, give `--rate`");
            }
        }
        let outside = evidence.add_endpoints(system);
        system.is_timed = !operations.all.is_empty();
        let origin = match factor {
            Some(_) => Some(Origin::Declared(
                "--rate, by its share of the metrics".into(),
            )),
            None => self
                .is_time_guessed
                .then(|| Origin::assumed("the time between the pages is a guess: see --rate")),
        };
        evidence.add_workloads(factor.unwrap_or(1.0), origin, system);
        if !self.is_time_guessed {
            evidence.add_levels(evidence.sampling, &outside, system);
        }
        gateways::add(&evidence, system);
        let crowded = seconds(&timeline.all) - seconds(&timeline.calm);
        if crowded > 0.05 * seconds(&timeline.all) {
            system.note("times", format!("{crowded:.0} s of the recording were slow or idle: durations and errors are taken from the rest"));
        }
        if system.machines.is_empty() && system.instance_count() > 1 {
            system.place_anywhere();
        }
    }
}
