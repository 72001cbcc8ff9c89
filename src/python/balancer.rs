//! Load balancers that are written in Python. `stormglass/_native.pyi` describes the attributes of these classes.

use crate::session::{Object, seconds};
use api::policy::custom::balancer::{self, CustomBalancer, CustomBalancerConfig};
use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::intern;
use pyo3::prelude::*;
use std::collections::btree_map::{BTreeMap, Entry};

/// A request that needs an instance.
#[pyclass(module = "stormglass")]
pub(crate) struct Request {
    #[pyo3(get)]
    now: f64,
    #[pyo3(get)]
    key: Option<u64>,
    #[pyo3(get)]
    zone: Option<String>,
    generator: fastrand::Rng,
}

#[pymethods]
impl Request {
    /// A random number from 0 up to 1, which follows from the seed of the run.
    fn random(&mut self) -> f64 {
        self.generator.f64()
    }
}

/// An instance, as one caller knows it.
#[pyclass(get_all, module = "stormglass")]
#[derive(Default)]
pub(crate) struct Instance {
    number: u32,
    zone: Option<String>,
    in_flight: u32,
    load: u32,
}

#[pymethods]
impl Instance {
    /// By its address, the order of a set would differ from run to run.
    fn __hash__(&self) -> u64 {
        self.number.into()
    }

    fn __repr__(&self) -> String {
        format!("<Instance {}>", self.number)
    }
}

/// An attempt that has ended.
#[pyclass(frozen, get_all, module = "stormglass")]
pub(crate) struct Attempt {
    now: f64,
    latency: f64,
    outcome: Option<Py<PyAny>>,
    queued: Option<u32>,
}

/// The balancer of one caller instance for one service.
#[derive(Debug)]
struct Balancer {
    object: Object,
    instances: Instances,
}

/// By number. Each stays the same object, so that a balancer can keep it.
#[derive(Debug, Default)]
struct Instances(BTreeMap<u32, Py<Instance>>);

impl Instances {
    fn updated(&mut self, py: Python<'_>, now: &balancer::Instance) -> PyResult<Py<Instance>> {
        let object = match self.0.entry(now.number) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(Py::new(py, Instance::default())?),
        };
        *object.borrow_mut(py) = Instance {
            number: now.number,
            zone: now.zone.as_deref().map(str::to_owned),
            in_flight: now.in_flight,
            load: now.load,
        };
        Ok(object.clone_ref(py))
    }
}

pub(crate) fn make(config: &CustomBalancerConfig) -> Result<Box<dyn CustomBalancer>, String> {
    Ok(Box::new(Balancer {
        object: Object::new(&config.name, &config.settings)?,
        instances: Instances::default(),
    }))
}

impl CustomBalancer for Balancer {
    fn pick<'a>(
        &mut self,
        request: &balancer::Request<'_>,
        candidates: &[&'a balancer::Instance],
        random: &mut dyn FnMut() -> u64,
    ) -> &'a balancer::Instance {
        self.object.ask(candidates[0], |balancer| {
            let (py, now) = (balancer.py(), request.now);
            let request = Request {
                now: seconds(now),
                key: request.key,
                zone: request.zone.map(str::to_owned),
                generator: fastrand::Rng::with_seed(random()),
            };
            let offered = candidates.iter().map(|it| self.instances.updated(py, it));
            let offered = offered.collect::<PyResult<Vec<_>>>()?;
            let picked = balancer.call_method1(intern!(py, "pick"), (request, &offered))?;
            if let Some(at) = offered.iter().position(|it| picked.is(it)) {
                return Ok(candidates[at]);
            }
            let (class, offered) = (balancer.get_type().name()?, offered.into_pyobject(py)?);
            let why = format!("`{class}.pick` returned {picked:?} at {now}; return one of its candidates, {offered:?}");
            Err(if picked.is_instance_of::<Instance>() {
                PyValueError::new_err(why)
            } else {
                PyTypeError::new_err(why)
            })
        })
    }

    fn record(&mut self, instance: &balancer::Instance, attempt: &balancer::Attempt) {
        self.object.ask((), |balancer| {
            let py = balancer.py();
            let attempt = Attempt {
                now: seconds(attempt.now),
                latency: attempt.latency.as_secs_f64(),
                outcome: attempt
                    .outcome
                    .map(|outcome| crate::policy::checked(py, outcome).map(Bound::unbind))
                    .transpose()?,
                queued: attempt.queued,
            };
            let instance = self.instances.updated(py, instance)?;
            balancer
                .call_method1(intern!(py, "record"), (instance, attempt))
                .map(drop)
        });
    }
}
