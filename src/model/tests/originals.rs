//! Presets decide as the libraries do after which they are named.
//!
//! `benches/servers/decisions.py` has recorded the requests that it sent to each library as a plugin, and the responses. Here
//! a preset gets the same requests. `STORMGLASS_DECISIONS` may name a folder with other recordings than the sample.

use clock::{Duration, Instant};
use policy::{Action, Actions, Attempt, CallEvent, Env, Frame, Outcome, Pipeline};
use std::collections::BTreeMap;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Most of the libraries count in milliseconds.
const SAME_WAIT_NS: u64 = 1_000_000;

/// The random bits of a request, which the library has got, too.
struct Seed(u64);

impl Env for Seed {
    fn random(&mut self) -> u64 {
        self.0
    }

    fn sample(&mut self, _: u32) -> Duration {
        unreachable!("no setting is a distribution")
    }

    fn target(&mut self) -> u32 {
        0
    }
}

/// A policy that responds like a plugin.
struct Preset {
    pipeline: Pipeline,
    calls: BTreeMap<u32, (Vec<Frame>, Attempt)>,
}

impl Preset {
    fn new(layers: &str) -> Self {
        let text = format!(
            "policies: {{p: {layers}}}\nservices: {{s: {{endpoints: {{e: []}}}}}}\n\
             workloads: {{w: {{target: s.e, policy: p, batch: {{size: 1}}}}}}"
        );
        let loaded = stormglass_model::read(&text, "model.yaml", &(), &[])
            .unwrap_or_else(|report| panic!("{}", report.render(100, false)));
        Self {
            pipeline: Pipeline::new(&loaded.model.policies[0].config, 1),
            calls: BTreeMap::new(),
        }
    }

    /// The decision, and its wait in nanoseconds.
    fn respond(&mut self, request: &str) -> (&'static str, u64) {
        let words = Vec::from_iter(request.split(' '));
        let [call, now, seed] = [2, 3, 4].map(|at| words[at].parse::<u64>().unwrap());
        let (call, start) = (call as u32, Instant::from_nanos(now));
        let blank = || (vec![Frame::default(); self.pipeline.frames()], 0);
        let (frames, attempt) = self.calls.entry(call).or_insert_with(blank);
        let mut event = match words.get(5) {
            None => CallEvent::Start,
            Some(&"cancelled") => CallEvent::Abandon,
            Some(name) => {
                let outcome = Outcome::ALL.into_iter().find(|it| it.name() == *name);
                CallEvent::Ended(*attempt, outcome.unwrap())
            }
        };
        let (is_new, mut now) = (event == CallEvent::Start, start);
        loop {
            let mut actions = Actions::new();
            (self.pipeline).handle(now, call, frames, event, &mut Seed(seed), &mut actions);
            match actions.iter().next_back() {
                // No state of these layers depends on when their timers fire.
                Some(Action::SetTimer(timer, at)) => (event, now) = (CallEvent::Timer(timer), at),
                Some(Action::Send(sent)) => {
                    *attempt = sent;
                    return (
                        if is_new { "pass" } else { "retry" },
                        now.since(start).as_nanos(),
                    );
                }
                _ => return (if is_new { "reject" } else { "done" }, 0),
            }
        }
    }
}

/// The first response of one configuration that the preset does not give.
fn first_difference(recording: &str) -> Option<String> {
    let mut exchanges = recording
        .lines()
        .map(|line| line.split_once(" -> ").unwrap());
    let (settings, layers) = exchanges.next().unwrap();
    let mut preset = Preset::new(layers);
    exchanges.find_map(|(request, response)| {
        let (decision, wait) = response.split_once(' ').unwrap_or((response, "0"));
        let decision = if decision == "wait" { "pass" } else { decision };
        let (ours, our_wait) = preset.respond(request);
        let is_same = ours == decision && our_wait.abs_diff(wait.parse().unwrap()) < SAME_WAIT_NS;
        (!is_same)
            .then(|| format!("new {settings}\n  {request} -> {response}, but {ours} {our_wait}"))
    })
}

fn read(file: &Path) -> String {
    let (bytes, mut text) = (fs::read(file).unwrap(), String::new());
    if file.extension().is_some_and(|it| it == "gz") {
        flate2::read::GzDecoder::new(&*bytes)
            .read_to_string(&mut text)
            .unwrap();
        return text;
    }
    String::from_utf8(bytes).unwrap()
}

#[test]
fn presets_decide_as_their_originals() {
    let sample = || Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/originals");
    let folder = std::env::var_os("STORMGLASS_DECISIONS").map_or_else(sample, PathBuf::from);
    let mut files = Vec::from_iter(fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()));
    files.retain(|file| file.extension().is_some_and(|it| it != "md"));
    files.sort();
    assert!(!files.is_empty());
    let mut differences = Vec::new();
    for file in files {
        let text = read(&file);
        let recordings = Vec::from_iter(text.split("new ").skip(1));
        assert!(
            text.contains("-> reject") || text.contains("-> retry"),
            "{file:?}"
        );
        let own = Vec::from_iter(recordings.iter().filter_map(|it| first_difference(it)));
        let (name, count) = (file.file_name().unwrap().display(), recordings.len());
        println!(
            "{name}: the same decisions in {} of {count}",
            count - own.len()
        );
        differences.extend(own);
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}
