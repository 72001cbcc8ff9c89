//! Who shares a machine, by files and by traces. The systems are made up here, so their true settings are known.

mod calls;
mod files;
mod gaps;
mod jobs;
mod sharing;
mod timeouts;

const SERVER: u8 = 2;
const CLIENT: u8 = 3;

/// A span as one line of OTLP/JSON: trace, id and parent; times in milliseconds; attributes.
fn span(
    resource: &str,
    [trace, id, parent]: [usize; 3],
    (name, kind): (&str, u8),
    times: [f64; 2],
    tags: &str,
) -> String {
    let [start, end] = times.map(|time| (time * 1e6) as u64 + 123_456);
    format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":{{{resource}}}}},"scopeSpans":[{{"spans":[{{"traceId":"{trace:032x}","spanId":"{id:016x}","parentSpanId":"{parent:016x}","name":"{name}","kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":{end},"attributes":{{{tags}}}}}]}}]}}]}}"#
    ) + "\n"
}

/// The lines below a key of the second level, such as a service or a zone.
fn part(model: &str, name: &str) -> String {
    let key = format!("  {name}:");
    let lines = model.lines().skip_while(|line| *line != key).skip(1);
    let own = lines.take_while(|line| line.starts_with("    "));
    own.map(|line| format!("{line}\n")).collect()
}

fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
}

/// The assumption with this path, if the value is one.
fn assumption(model: &str, path: &str) -> Option<model::Assumption> {
    let loaded = model::read(model, "imported.yaml", &(), &[]).unwrap();
    loaded
        .sources
        .assumptions()
        .iter()
        .find(|one| one.first_path() == path)
        .cloned()
}

/// The ends of an assumed number.
fn range(model: &str, path: &str) -> [f64; 2] {
    let Some(model::Alternatives::Between(low, high)) =
        assumption(model, path).map(|one| one.range)
    else {
        panic!("{path} has no range:\n{model}")
    };
    [low, high].map(|end| end.parse().unwrap())
}

/// The numbers of 300 requests that come at random, `rate` a second, each with its time in milliseconds.
fn arrivals(rate: f64, seed: u64) -> impl Iterator<Item = (usize, f64)> {
    let (mut random, mut now) = (fastrand::Rng::with_seed(seed), 0.0);
    (1..=300).map(move |trace| {
        now -= (1.0 - random.f64()).ln() * 1e3 / rate;
        (trace, now)
    })
}

/// Takes the server that is free first for some time. Returns when that time begins and ends.
fn serve(free_at: &mut [f64], now: f64, time: f64) -> [f64; 2] {
    let server = free_at.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
    let start = now.max(*server);
    *server = start + time;
    [start, *server]
}
