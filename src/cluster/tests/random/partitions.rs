//! Nothing is known without a message: what happens behind a partition changes nothing on this side of it, and a process
//! that is paused or gone sends nothing.

use super::history::{Deed, What, deeds, first_difference, model_of, with_faults};
use super::outside::Outside;
use super::seeds::{for_each_model, for_each_model_and_row};
use clock::{Duration, Instant};
use model::Model;

/// No other event of a generated model is at this time.
const CUT: Duration = Duration::from_nanos(70_301_000);

/// What may happen behind a partition, with `PLACE` for its instances.
const HIDDEN_FAULTS: [&str; 7] = [
    "crash: {PLACE}",
    "crash: {PLACE, mode: blackhole}",
    "for: 31ms, crash: {PLACE}",
    "for: 31ms, crash: {PLACE, mode: blackhole}",
    "pause: {PLACE}",
    "slow: {PLACE, factor: 30}",
    "errors: {PLACE, ratio: 100%}",
];

/// The instances behind a partition: those of a service, or its first.
#[derive(Clone, Copy, Debug)]
struct Hidden {
    service: usize,
    is_split: bool,
}

impl Hidden {
    fn has(self, deed: &Deed) -> bool {
        deed.by.is_some_and(|by| {
            by.service as usize == self.service && (!self.is_split || by.instance == 0)
        })
    }

    fn name(self, model: &Model) -> String {
        let suffix = if self.is_split { "-1" } else { "" };
        format!("{}{suffix}", model.services[self.service].name)
    }

    fn partition(self, model: &Model) -> String {
        let name = self.name(model);
        let services = model.services.iter().map(|it| it.name.as_str());
        let workloads = model.workloads.iter().map(|it| it.name.as_str());
        let others = Vec::from_iter(services.chain(workloads).filter(|other| *other != name));
        let others = others.join(", ");
        format!("{{at: {CUT}, partition: {{groups: [[{name}], [{others}]]}}}}")
    }

    fn fault(self, model: &Model, kind: &str, at: Duration) -> String {
        let key = if self.is_split { "instance" } else { "service" };
        let kind = kind.replace("PLACE", &format!("{key}: {}", self.name(model)));
        format!("{{at: {at}, {kind}}}")
    }
}

/// The places that nothing outside of the network can see.
fn hiding_places(model: &Model) -> Vec<Hidden> {
    let all = (0..model.services.len())
        .flat_map(|service| [false, true].map(|is_split| Hidden { service, is_split }));
    let is_hidden = |it: &Hidden| {
        let reveals = |outside: &Outside| outside.reveals(model, it.service, it.is_split);
        (!it.is_split || model.services[it.service].instances > 1)
            && !Outside::ALL.iter().any(reveals)
    };
    all.filter(is_hidden).collect()
}

fn end_of(model: &Model) -> Instant {
    Instant::ZERO + model.run.duration
}

#[test]
fn what_happens_behind_a_partition_changes_nothing_on_this_side() {
    for_each_model_and_row(&HIDDEN_FAULTS, |text, rng, kinds| {
        let model = model_of(text);
        let places = hiding_places(&model);
        let hidden = rng.choice(places)?;
        let kind = kinds[rng.usize(..kinds.len())];
        let soon = CUT.saturating_add(Duration::from_nanos(rng.u64(1..60_000_000)));
        let [never, faulty] = [Duration::from_secs(3600), soon].map(|at| {
            with_faults(
                text,
                &[hidden.partition(&model), hidden.fault(&model, kind, at)],
            )
        });
        let [one, other] = [&never, &faulty].map(|text| {
            let mut deeds = deeds(&model_of(text), end_of(&model));
            deeds.retain(|deed| !hidden.has(deed));
            deeds
        });
        Some(match first_difference(&one, &other) {
            Some(deed) => Err(format!("{hidden:?} shows {deed:?}\n{faulty}")),
            None => Ok(()),
        })
    });
}

#[test]
fn the_manual_has_the_same_exceptions() {
    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/how-it-works.md");
    let page = std::fs::read_to_string(page).unwrap();
    let (_, table) = page
        .split_once("| outside of the network |")
        .expect("it has the table");
    let rows = table.lines().skip(2).take_while(|row| !row.is_empty());
    let names = Vec::from_iter(rows.filter_map(|row| Some(row.split('|').nth(1)?.trim())));
    assert_eq!(names, Outside::ALL.map(Outside::name));
}

#[test]
fn a_process_that_is_paused_or_gone_sends_nothing() {
    for_each_model(|text, rng| {
        let model = model_of(text);
        // A restart ends a pause, and a lost node's instances start elsewhere.
        let stays = |it: &usize| !model.may_restart(*it) && !model.needs_room(*it);
        let service = rng.choice(Vec::from_iter((0..model.services.len()).filter(stays)))?;
        let silent = Hidden {
            service,
            is_split: false,
        };
        let kind = rng.choice(["pause: {PLACE}", "crash: {PLACE, mode: blackhole}"])?;
        let text = with_faults(text, &[silent.fault(&model, kind, CUT)]);
        // Requests still reach its socket, and a crash still ends them.
        let is_active = |deed: &Deed| {
            deed.at > Instant::ZERO + CUT && !matches!(deed.what, What::Receives | What::Stops)
        };
        let mut deeds = deeds(&model_of(&text), end_of(&model)).into_iter();
        Some(
            match deeds.find(|deed| silent.has(deed) && is_active(deed)) {
                Some(deed) => Err(format!("{deed:?}\n{text}")),
                None => Ok(()),
            },
        )
    });
}
