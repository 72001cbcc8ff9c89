//! Writes answers of Prometheus for requests whose numbers and durations are given.

use serde_json::{Map, Value, json};

/// The seconds between two scrapes, and their number after the first.
pub(crate) const SCRAPE: f64 = 15.0;
pub(crate) const WINDOWS: usize = 40;

/// The series of an answer.
#[derive(Default)]
pub(crate) struct Recording(pub(crate) Vec<Value>);

/// The same rate in all windows, as counts.
pub(crate) fn steady(rate: f64) -> Vec<f64> {
    vec![rate * SCRAPE; WINDOWS]
}

/// Labels such as `job=web uri=/a`. `+` stands for a space.
pub(crate) fn labels(name: &str, text: &str) -> Map<String, Value> {
    let pairs = text
        .split_whitespace()
        .map(|pair| pair.split_once('=').unwrap());
    pairs
        .chain([("__name__", name)])
        .map(|(key, value)| (key.into(), value.replace('+', " ").trim().into()))
        .collect()
}

impl Recording {
    /// A counter that grows by so much in each window.
    pub(crate) fn counter(
        &mut self,
        name: &str,
        text: &str,
        increases: impl IntoIterator<Item = f64>,
    ) -> &mut Self {
        let mut total = 1_000.0;
        let values = [0.0]
            .into_iter()
            .chain(increases)
            .zip(0..)
            .map(|(increase, at)| {
                total += increase;
                json!([1.7e9 + SCRAPE * f64::from(at), total.to_string()])
            });
        self.0
            .push(json!({"metric": labels(name, text), "values": Vec::from_iter(values)}));
        self
    }

    pub(crate) fn gauge(&mut self, name: &str, text: &str, value: f64) -> &mut Self {
        self.0
            .push(json!({"metric": labels(name, text), "value": [1.7e9, value.to_string()]}));
        self
    }

    /// A histogram of exponential durations with this mean. Its unit is in its name.
    pub(crate) fn histogram(
        &mut self,
        name: &str,
        text: &str,
        counts: &[f64],
        mean_ms: f64,
    ) -> &mut Self {
        let unit = if name.ends_with("milliseconds") || name.ends_with("_ms") {
            1.0
        } else {
            1e-3
        };
        let times = |factor: f64| counts.iter().map(move |count| count * factor);
        self.counter(&format!("{name}_count"), text, times(1.0));
        self.counter(&format!("{name}_sum"), text, times(mean_ms * unit));
        for bound in [5.0, 10.0, 25.0, 50.0, 100.0, 250.0, 1000.0, f64::INFINITY] {
            let text = format!("{text} le={:?}", bound * unit);
            self.counter(
                &format!("{name}_bucket"),
                &text,
                times(1.0 - libm::exp(-bound / mean_ms)),
            );
        }
        self
    }

    /// The CPU usage of a pod of a service.
    pub(crate) fn cpu(
        &mut self,
        service: &str,
        seconds: impl IntoIterator<Item = f64>,
    ) -> &mut Self {
        let text = format!("pod={service}-5d9c-a container=main image=a job=kubelet");
        self.counter("container_cpu_usage_seconds_total", &text, seconds)
    }

    pub(crate) fn text(&self) -> String {
        json!({"status": "success", "data": {"resultType": "matrix", "result": self.0}}).to_string()
    }

    /// The model and the notes.
    pub(crate) fn imported(&self) -> (String, String) {
        crate::common::imported(&[("metrics.json", &self.text())])
    }
}
