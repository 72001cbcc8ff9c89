//! What a system did under a steady load: a step of a load test, or a part of a recording.

use super::{Note, Origin, Step, System};

/// The steps in some files, and what was left out of them.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct LoadSteps {
    /// In the order of the files and of time.
    pub steps: Vec<LoadStep>,
    /// What there is to say about load tests.
    pub notes: Vec<Note>,
}

/// When the requests in traces came.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct TracedArrivals {
    /// For each of `System::measured`: the second of each request, and whether it succeeded. Empty if a sampler has
    /// preferred some.
    pub starts: Vec<Vec<(f64, bool)>>,
    pub seconds: f64,
    /// The share of all requests that the traces have.
    pub share: f64,
}

/// A time of steady load, and how the system answered.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct LoadStep {
    /// The file that shows it.
    pub source: String,
    /// For how long it was measured.
    pub seconds: f64,
    /// How the requests came.
    pub pace: Pace,
    /// Whether the times were taken in the first service, and so lack the wait in front of it.
    pub is_at_server: bool,
    /// Whether it is of the traces that the model is made of.
    pub is_traced: bool,
    /// After how long clients gave up, if some did.
    pub timeout_ms: Option<f64>,
    /// The requests of each kind.
    pub requests: Vec<StepRequests>,
}

/// How requests come. Their rate is their count in the time of the step.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Pace {
    /// Whatever the answers: at their `starts_s`, or else at random times.
    #[default]
    Open,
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
pub struct StepRequests {
    /// What the source calls them, such as `GET /product/:id`. Empty for all requests together.
    pub name: String,
    /// `SERVICE.ENDPOINT`, if the source knows it; otherwise the name is matched to a workload.
    pub target: Option<String>,
    /// How many there were.
    pub count: f64,
    /// How many of them failed.
    pub failed: f64,
    /// How many of those got a response that load does not cause, such as 404; `None` if the source has no status.
    pub client_errors: Option<f64>,
    /// Their mean time.
    pub mean_ms: Option<f64>,
    /// Shares such as 0.95, each with the time that so many stay below. Used if there is no `latency_ms`.
    pub quantiles_ms: Vec<(f64, f64)>,
    /// The time of each, or of an even sample of them.
    pub latency_ms: Vec<f64>,
    /// When each was sent, in seconds of the step. Empty if that is not known, or depends much on the answers.
    pub starts_s: Vec<f64>,
}

impl Pace {
    /// That of so many users, who have sent `count` requests in this time and `waited_ms` for them in all. The rest of
    /// their time is pauses. Open without users, or if they are too few to have waited so long.
    pub fn of_users(users: f64, seconds: f64, count: f64, waited_ms: f64) -> Self {
        let all_ms = 1e3 * users * seconds;
        if users < 0.5 || waited_ms > 1.2 * all_ms {
            return Self::Open;
        }
        Self::Closed {
            users: users.round() as u32,
            think_ms: (all_ms - waited_ms).max(0.0) / count,
        }
    }
}

impl LoadStep {
    /// Requests per second, of all kinds together.
    pub fn rate(&self) -> f64 {
        self.requests.iter().map(|kind| kind.count).sum::<f64>() / self.seconds
    }

    /// Successful requests per second. Only these show what the system can carry, as a failure may cost it nothing.
    pub fn throughput(&self) -> f64 {
        let succeeded = self.requests.iter().map(|kind| kind.count - kind.failed);
        succeeded.sum::<f64>().max(0.0) / self.seconds
    }
}

/// The successful requests from outside in traces or metrics. Both values are 0 without either.
#[derive(Clone, Copy, Debug, Default)]
pub struct Successes {
    /// How many were counted per second. There may have been more.
    pub per_second: f64,
    /// Their share of all requests.
    pub share: f64,
}

/// In a shorter recording, requests may have come in a burst that the system could not sustain.
const MIN_SECONDS: f64 = 5.0;

impl System {
    pub fn recorded_successes(&mut self) -> Successes {
        if self.measured.is_empty() && !self.is_timed {
            return Successes::default();
        }
        let requests: usize = self.measured.iter().map(|it| it.requests).sum();
        let failed: usize = self.measured.iter().map(|it| it.failed).sum();
        let succeeded = (requests - failed) as f64;
        let share = if requests > 0 {
            succeeded / requests as f64
        } else {
            self.least_share_of_successes()
        };
        let per_second = if requests > 0 && self.traced.seconds >= MIN_SECONDS {
            succeeded / self.traced.seconds
        } else if self.is_timed {
            let rates = self.workloads.iter().map(|workload| &workload.rate);
            let recorded = rates.filter(|rate| matches!(rate.origin, Origin::Measured(_)));
            share * recorded.map(|rate| rate.value.mean()).sum::<f64>()
        } else {
            0.0
        };
        Successes { per_second, share }
    }

    /// At worst, each request passes all steps that fail.
    fn least_share_of_successes(&mut self) -> f64 {
        let mut succeeding = 1.0;
        for endpoint in self.services.iter_mut().flat_map(|it| &mut it.endpoints) {
            Step::walk(&mut endpoint.steps, &mut |step| {
                if let Step::Fail(share) = step {
                    succeeding *= 1.0 - share.value;
                }
            });
        }
        succeeding
    }
}
