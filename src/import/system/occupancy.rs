//! How much of its resources a service used while it was recorded.

use super::{Service, Sourced, System};

/// Means over the recording, of all instances together.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct InUse {
    /// The requests per second that it served.
    pub rate: f64,
    /// By Little's law, from the times for which they were held.
    pub connections: Option<Sourced<f64>>,
    /// The pool that those belong to, once it is known.
    pub pool: Option<String>,
    pub requests: Option<f64>,
    pub cores: Option<f64>,
}

impl InUse {
    /// The nanoseconds for which a request holds connections.
    pub fn held(&self) -> Option<f64> {
        Some(1e9 * self.connections.as_ref()?.value / self.rate)
    }
}

/// The recorded use of one resource, with which a model can be checked.
#[derive(Clone, PartialEq, Debug)]
pub struct RecordedUse {
    /// The service that has the resource.
    pub service: String,
    /// What was in use.
    pub resource: UsedResource,
    /// The mean amount, of all instances together.
    pub mean: f64,
    /// The requests per second that the service got meanwhile.
    pub rate: f64,
}

/// A resource of a service.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum UsedResource {
    /// Of the pool with this name.
    Connections(String),
    /// Those that requests keep while they wait.
    Threads,
    /// Cores.
    Cpu,
}

impl System {
    pub fn recorded_use(&self) -> Vec<RecordedUse> {
        let of = |service: &Service| {
            let used = &service.load.in_use;
            let connections = used.pool.clone().zip(used.connections.as_ref());
            let threads = used.requests.filter(|_| service.runtime.has_threads());
            let all = [
                connections.map(|(pool, count)| (UsedResource::Connections(pool), count.value)),
                threads.map(|count| (UsedResource::Threads, count)),
                used.cores.map(|cores| (UsedResource::Cpu, cores)),
            ];
            let recorded = |(resource, mean)| RecordedUse {
                service: service.name.clone(),
                resource,
                mean,
                rate: used.rate,
            };
            Vec::from_iter(all.into_iter().flatten().map(recorded))
        };
        self.services.iter().flat_map(of).collect()
    }
}
