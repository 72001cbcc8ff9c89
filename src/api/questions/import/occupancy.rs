//! Compares the connections, threads and CPU that a model uses with the recorded ones. They decide its capacity.

use crate::Style;
use import::{RecordedUse, UsedResource};
use model::Model;
use report::rate;
use schemars::JsonSchema;
use serde::Serialize;
use study::FirstLimit;
use study::capacity::{Bottleneck, Resource};

/// The capacity is off by as much as the use of its bottleneck.
const TOLERANCE: f64 = 0.15;
/// The cores that an instance may use without any request, which no model has.
const IDLE_CORES: f64 = 0.02;
/// The disagreements that fit the screen.
const SHOWN: usize = 3;

/// How much of one resource of a service is in use.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Occupancy {
    /// The service.
    pub service: String,
    /// `connections`, `workers` or `cores`.
    pub resource: Resource,
    /// For connections: the name of the pool.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pool: Option<String>,
    /// The mean amount in the metrics, of all instances together.
    pub recorded: f64,
    /// The same in the model, at the recorded request rate.
    pub simulated: f64,
    /// Whether both are within 15 %.
    pub agrees: bool,
}

/// The resource that a model runs out of first.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CapacityEstimate {
    /// The requests per second at which it is full, by the utilization law and without autoscaling.
    pub load: f64,
    /// The resource, with its utilization at the model's own load.
    pub bottleneck: Bottleneck,
    /// Whether its recorded use agrees with the model and no assumed value moves it, or a load test has shown the capacity.
    pub is_checked: bool,
}

impl Occupancy {
    /// `None` if the model has no such figure.
    pub(super) fn of(used: &RecordedUse, model: &Model, run: &FirstLimit) -> Option<Self> {
        let name = &used.service;
        let service = model
            .services
            .iter()
            .find(|service| service.name == *name)?;
        let mean = |metric: &str| run.means.get(&format!("services.{name}.{metric}")).copied();
        let instances = mean("instances.mean").unwrap_or(service.instances.into());
        let (resource, pool, each, allowed) = match &used.resource {
            UsedResource::Connections(pool) => {
                let size = service.pools.iter().find(|own| own.name == *pool)?.size;
                let share = run.means.get(&format!("pools.{name}.{pool}.utilization"))?;
                (
                    Resource::Connections,
                    Some(pool.clone()),
                    share * f64::from(size),
                    0.0,
                )
            }
            UsedResource::Threads => {
                let share = mean("workers_held").or(mean("utilization"))?;
                (
                    Resource::Workers,
                    None,
                    share * f64::from(service.workers),
                    0.0,
                )
            }
            UsedResource::Cpu => (
                Resource::Cores,
                None,
                mean("cpu.used")? / instances,
                IDLE_CORES * instances,
            ),
        };
        let simulated = each * instances * used.rate * run.seconds
            / mean("arrivals").filter(|count| *count > 0.0)?;
        Some(Self {
            service: name.clone(),
            resource,
            pool,
            recorded: used.mean,
            simulated,
            agrees: (simulated - used.mean).abs() <= allowed.max(TOLERANCE * used.mean),
        })
    }

    fn what(&self) -> &'static str {
        match self.resource {
            Resource::Connections => "connections in use",
            Resource::Workers => "busy threads",
            _ => "CPU",
        }
    }

    pub(super) fn described(&self) -> String {
        let (service, recorded, simulated) = (&self.service, self.recorded, self.simulated);
        format!(
            "{} of {service}: {recorded:.2} recorded, {simulated:.2} in the model",
            self.what()
        )
    }

    /// Whether it shows that the model has the right demand for a resource.
    pub(super) fn confirms(&self, used: &Bottleneck) -> bool {
        self.agrees
            && (&self.service, self.resource, &self.pool)
                == (&used.service, used.resource, &used.pool)
    }
}

/// What was checked.
pub(super) fn page(all: &[Occupancy], style: &Style) -> String {
    let mut page = String::new();
    if !all.is_empty() {
        let mut kinds = Vec::from_iter(all.iter().map(Occupancy::what));
        kinds.sort_unstable_by_key(|kind| kind.to_lowercase());
        kinds.dedup();
        let off = Vec::from_iter(
            all.iter()
                .filter(|one| !one.agrees)
                .map(Occupancy::described),
        );
        let title = format!(
            "{} against the metrics: {} of {} agree",
            kinds.join(", "),
            all.len() - off.len(),
            all.len()
        );
        page += &report::fit::summary(
            &title,
            Some(off.is_empty()),
            &[],
            &off[..off.len().min(SHOWN)],
            style,
        );
    }
    page
}

/// What limits the model, and whether a recording confirms that.
pub(super) fn capacity_line(capacity: Option<&CapacityEstimate>, style: &Style) -> String {
    let title = match capacity {
        None => "capacity is unchecked".to_owned(),
        Some(CapacityEstimate {
            load,
            bottleneck,
            is_checked,
        }) => {
            let (owner, resource) = report::resource(bottleneck);
            let limit = format!("{owner} runs out of {resource} at about {}", rate(*load));
            if *is_checked {
                format!("capacity: {limit}")
            } else {
                format!(
                    "capacity is unchecked: in the model, {limit}, but no recording confirms that"
                )
            }
        }
    };
    report::fit::summary(&title, None, &[], &[], style)
}
