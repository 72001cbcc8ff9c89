//! Both directions of naming: no invented secret reaches a model, a note or an error, and no two declared names become one.
//! Nothing here knows how the import tells them apart: the tests look for the letters.

mod configuration;
mod declared;
mod recordings;

use serde_json::{Value, json};
use stormglass_import::{Imported, Options, Outcome, Source, import};

/// Any piece of a secret of this length is a leak.
const PIECE: usize = 5;

fn outcome(files: &[(&str, &str)]) -> Outcome {
    let mut contents = Vec::from_iter(files.iter().map(|(_, text)| text.as_bytes()));
    let sources = files.iter().zip(&mut contents);
    let sources = sources.map(|((name, _), content)| Source {
        name: (*name).to_owned(),
        content,
        found: false,
    });
    let options = Options {
        name: "test".into(),
        rate: Some(10.0),
        ..Options::default()
    };
    import(sources.collect(), &options)
}

/// All that an import of these files says, with the steps of load tests and any error.
fn said(files: &[(&str, &str)]) -> String {
    let Outcome { imported, findings } = outcome(files);
    match (imported, findings.steps) {
        (Ok(Imported { model, notes, .. }), steps) => format!("{model}{notes:#?}{steps:#?}"),
        (Err(error), steps) => format!("{error}\n{steps:#?}"),
    }
}

fn model_of(files: &[(&str, &str)]) -> model::Model {
    let text = outcome(files).imported.unwrap().model;
    model::read(&text, "m.yaml", &(), &[]).unwrap().model
}

/// The sorted names of the endpoints of a service.
fn endpoints(files: &[(&str, &str)], service: &str) -> Vec<String> {
    let services = model_of(files).services;
    let service = services.iter().find(|it| it.name == service).unwrap();
    let mut names: Vec<_> = service.endpoints.iter().map(|it| it.name.clone()).collect();
    names.sort();
    names
}

/// A span of Zipkin in the service `web`. The first of a trace is the parent of the others.
fn span(trace: u64, id: u64, kind: &str, name: &str, tags: Value) -> Value {
    let mut span = json!({
        "traceId": format!("{trace:032x}"), "id": format!("{id:016x}"), "kind": kind, "name": name,
        "timestamp": 1_800_000_000_000_000 + 100_000 * trace + 2_000 * id,
        "duration": if id == 1 { 9_000 } else { 1_000 },
        "localEndpoint": {"serviceName": "web"}, "tags": tags,
    });
    if id > 1 {
        span["parentId"] = format!("{:016x}", 1).into();
    }
    span
}

/// Traces with a request to `web` for each text, which is the name of its span or else the value of this attribute.
fn requests(place: &str, texts: &[&str]) -> String {
    let spans = (1..).zip(texts).map(|(trace, text)| match place {
        "name" => span(trace, 1, "SERVER", text, json!({})),
        _ => span(trace, 1, "SERVER", "GET", json!({place: text})),
    });
    Value::from_iter(spans).to_string()
}

/// A response of Prometheus with so many requests for each value of a label.
fn series(label: &str, texts: &[&str], requests: u32) -> String {
    let mut all = Vec::new();
    for text in texts {
        for (end, last) in [("count", f64::from(requests)), ("sum", 0.01)] {
            let mut labels = json!({
                "__name__": format!("http_server_request_duration_seconds_{end}"), "job": "web", "method": "GET",
            });
            labels[label] = json!(text);
            let values = json!([[1_800_000_000, "0"], [1_800_000_060, last.to_string()]]);
            all.push(json!({"metric": labels, "values": values}));
        }
    }
    json!({"status": "success", "data": {"resultType": "matrix", "result": all}}).to_string()
}

/// The first line that has a piece of the secret, in any case and with any punctuation.
fn leak<'a>(said: &'a str, secret: &str) -> Option<&'a str> {
    let secret = letters(secret);
    // A piece can only begin with one of these pairs, which spares nearly all comparisons.
    let mut is_start = vec![[false; 256]; 256];
    for piece in secret.windows(PIECE) {
        is_start[piece[0] as usize][piece[1] as usize] = true;
    }
    said.lines().find(|line| {
        letters(line).windows(PIECE).any(|own| {
            is_start[own[0] as usize][own[1] as usize]
                && secret.windows(PIECE).any(|piece| piece == own)
        })
    })
}

fn letters(text: &str) -> Vec<u8> {
    let mut letters = text.to_lowercase().into_bytes();
    letters.retain(u8::is_ascii_alphanumeric);
    letters
}
