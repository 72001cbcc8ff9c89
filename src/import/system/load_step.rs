//! What a system did under a steady load: a step of a load test, or a part of a recording.

/// A time of steady load, and how the system answered.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct LoadStep {
    /// The file that shows it.
    pub source: String,
    /// For how long it was measured.
    pub seconds: f64,
    /// How the requests came.
    pub pace: Pace,
    /// Whether the times were taken in the first service, and so lack the wait in front of it.
    pub is_at_server: bool,
    /// The requests of each kind.
    pub requests: Vec<StepRequests>,
}

/// How requests come. Their rate is their count in the time of the step.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
#[non_exhaustive]
pub enum Pace {
    /// At random times, whatever the answers.
    #[default]
    Random,
    /// At equal intervals, whatever the answers.
    Even,
    /// From users who wait for each answer.
    Closed {
        /// At least 1.
        users: u32,
        /// The mean pause between an answer and the next request.
        think_ms: f64,
    },
}

/// The requests of one kind in a step. Times are those of successful requests, where the source tells them apart.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct StepRequests {
    /// What the source calls them, such as `GET /product/:id`. Empty for all requests together.
    pub name: String,
    /// `SERVICE.ENDPOINT`, if the source knows it; otherwise the name is matched to a workload.
    pub target: Option<String>,
    /// How many there were.
    pub count: f64,
    /// How many of them failed.
    pub failed: f64,
    /// Their mean time.
    pub mean_ms: Option<f64>,
    /// Shares such as 0.95, each with the time that so many stay below. Used if there is no `latency_ms`.
    pub quantiles_ms: Vec<(f64, f64)>,
    /// The time of each, or of an even sample of them.
    pub latency_ms: Vec<f64>,
}

impl LoadStep {
    /// Requests per second, of all kinds together.
    pub fn rate(&self) -> f64 {
        self.requests.iter().map(|kind| kind.count).sum::<f64>() / self.seconds
    }
}
