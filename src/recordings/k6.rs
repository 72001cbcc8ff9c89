//! Decodes the lines of `k6 run --out json`.

use serde::Deserialize;
use std::sync::LazyLock;

/// The metrics that are read; most lines are of others.
pub const METRICS: [&str; 5] = [
    "http_req_duration",
    "grpc_req_duration",
    "vus",
    "iteration_duration",
    "dropped_iterations",
];

static QUOTED_METRICS: LazyLock<[String; METRICS.len()]> =
    LazyLock::new(|| METRICS.map(|metric| format!("\"{metric}\"")));

#[derive(Deserialize)]
pub struct Line {
    pub metric: String,
    r#type: String,
    pub data: Data,
}

#[derive(Deserialize)]
pub struct Data {
    pub time: Option<String>,
    pub value: Option<f64>,
    pub tags: Option<Tags>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Tags {
    pub method: String,
    pub name: String,
    pub scenario: String,
    pub group: String,
    pub status: String,
    pub expected_response: String,
}

/// The point in a line; `None` unless it has one of the [`METRICS`].
pub fn point(line: &[u8]) -> serde_json::Result<Option<Line>> {
    let text = String::from_utf8_lossy(line);
    let text = text.trim();
    let is_whole = text.starts_with('{') && text.ends_with('}');
    if text.is_empty() || is_whole && !QUOTED_METRICS.iter().any(|metric| text.contains(metric)) {
        return Ok(None);
    }
    let line: Line = serde_json::from_str(text)?;
    Ok((line.r#type == "Point" && METRICS.contains(&&*line.metric)).then_some(line))
}
