//! Policy layers that are written in Python.
//!
//! A registry holds only functions, so each thread of a task knows the classes of that task: two tasks can give the
//! same name to different ones.

use api::Progress;
use api::policy::Outcome;
use api::policy::config::{CustomConfig, Role};
use api::policy::custom::{Admit, Custom, Record, Registry, Setting, Settings};
use clock::{Duration, Instant};
use pyo3::exceptions::PyTypeError;
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::types::PyDict;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

thread_local! {
    static SESSION: OnceCell<Arc<Session>> = const { OnceCell::new() };
}

/// Subclasses of `stormglass.Policy`, by their names in models.
#[derive(Clone, Debug, Default)]
pub(crate) struct Policies(Arc<BTreeMap<String, Py<PyAny>>>);

impl Policies {
    pub(crate) fn new(classes: BTreeMap<String, Py<PyAny>>) -> Self {
        Self(Arc::new(classes))
    }

    pub(crate) fn register(&self, registry: Registry) -> Registry {
        self.0
            .keys()
            .fold(registry, |all, name| all.with(name, make))
    }
}

/// The policies of one task, and the first exception that one of them has raised.
#[derive(Debug)]
pub(crate) struct Session {
    policies: Policies,
    progress: Arc<Progress>,
    failure: OnceLock<PyErr>,
}

impl Session {
    pub(crate) fn new(policies: &Policies, progress: &Arc<Progress>) -> Arc<Self> {
        Arc::new(Self {
            policies: policies.clone(),
            progress: Arc::clone(progress),
            failure: OnceLock::new(),
        })
    }

    /// Runs the whole life of a thread.
    pub(crate) fn around(self: &Arc<Self>, life: impl FnOnce() + Send) {
        if self.policies.0.is_empty() {
            return life();
        }
        SESSION.with(|session| {
            session.get_or_init(|| Arc::clone(self));
        });
        // Python then keeps its state of this thread, instead of making one for every call.
        Python::attach(|py| py.detach(life));
    }

    pub(crate) fn failure(&self) -> Option<PyErr> {
        let failure = self.failure.get()?;
        Some(Python::attach(|py| failure.clone_ref(py)))
    }
}

/// One call, as a policy sees it.
#[pyclass(module = "stormglass")]
pub(crate) struct Call {
    /// The simulated time, in seconds since the start of the run.
    #[pyo3(get)]
    now: f64,
    /// When the call reached this layer, in seconds since the start of the run.
    #[pyo3(get)]
    started: f64,
    /// The number of the attempt, from 1; each `Retry` adds one.
    #[pyo3(get)]
    attempt: u32,
    /// Whatever the policy wants to keep for this call; `None` at first.
    #[pyo3(get, set)]
    state: Py<PyAny>,
    generator: fastrand::Rng,
}

#[pymethods]
impl Call {
    /// A random number from 0 up to 1, which follows from the seed of the run.
    fn random(&mut self) -> f64 {
        self.generator.f64()
    }
}

/// The layer of one caller instance for one target service.
#[derive(Debug)]
struct Layer {
    session: Arc<Session>,
    config: CustomConfig,
    /// Made at the first call.
    policy: Option<Py<PyAny>>,
    /// The calls inside, by their numbers.
    calls: BTreeMap<u64, Py<Call>>,
    admitted: u64,
}

fn make(config: &CustomConfig) -> Result<Box<dyn Custom>, String> {
    if config.role != Role::Other {
        return Err("a policy in Python is a layer of its own; write `custom`".to_owned());
    }
    let session = SESSION.with(|session| session.get().cloned());
    let mut layer = Layer::new(session.ok_or("Python is not available here")?, config);
    Python::attach(|py| {
        layer
            .policy(py)
            .map(drop)
            .map_err(|error| error.to_string())
    })?;
    Ok(Box::new(layer))
}

impl Layer {
    fn new(session: Arc<Session>, config: &CustomConfig) -> Self {
        Self {
            session,
            config: config.clone(),
            policy: None,
            calls: BTreeMap::new(),
            admitted: 0,
        }
    }

    fn policy<'py>(&mut self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        if let Some(policy) = &self.policy {
            return Ok(policy.bind(py).clone());
        }
        let class = self.session.policies.0[self.config.maker.name()].bind(py);
        let policy = class.call((), Some(&keywords(py, &self.config.settings)?))?;
        self.policy = Some(policy.clone().unbind());
        Ok(policy)
    }

    /// Asks Python. After an exception the task stops, and until it does, calls get `otherwise`.
    fn ask<T>(
        &mut self,
        otherwise: T,
        ask: impl FnOnce(&mut Self, Python<'_>) -> PyResult<T>,
    ) -> T {
        if self.session.failure.get().is_some() {
            return otherwise;
        }
        Python::attach(|py| ask(self, py)).unwrap_or_else(|error| {
            self.session.failure.get_or_init(|| error);
            self.session.progress.stop();
            otherwise
        })
    }

    /// Takes a call out, at this time.
    fn take<'py>(&mut self, py: Python<'py>, number: u64, now: Instant) -> Bound<'py, Call> {
        let call = self.calls.remove(&number).expect("it was admitted");
        call.borrow_mut(py).now = seconds(now);
        call.into_bound(py)
    }
}

impl Custom for Layer {
    fn admit(&mut self, now: Instant, number: &mut u64, random: &mut dyn FnMut() -> u64) -> Admit {
        self.ask(Admit::Pass, |layer, py| {
            let call = Call {
                now: seconds(now),
                started: seconds(now),
                attempt: 1,
                state: py.None(),
                generator: fastrand::Rng::with_seed(random()),
            };
            let call = Bound::new(py, call)?;
            let said = layer
                .policy(py)?
                .call_method1(intern!(py, "admit"), (&call,))?;
            let admit = match said.extract::<bool>() {
                Ok(true) => Admit::Pass,
                Ok(false) => return Ok(Admit::Refuse),
                Err(_) => Admit::Wait(
                    delay(&said, "wait_s")
                        .ok_or_else(|| wrong("admit", "True, False or Wait(seconds)", &said))?,
                ),
            };
            layer.admitted += 1;
            *number = layer.admitted;
            layer.calls.insert(*number, call.unbind());
            Ok(admit)
        })
    }

    fn record(
        &mut self,
        now: Instant,
        number: &mut u64,
        outcome: Outcome,
        _: &mut dyn FnMut() -> u64,
    ) -> Record {
        self.ask(Record::End(outcome), |layer, py| {
            let call = layer.take(py, *number, now);
            let policy = layer.policy(py)?;
            let said = policy.call_method1(intern!(py, "record"), (&call, outcome.name()))?;
            if said.is_none() {
                return Ok(Record::End(outcome));
            }
            if let Some(delay) = delay(&said, "after_s") {
                call.borrow_mut().attempt += 1;
                layer.calls.insert(*number, call.unbind());
                return Ok(Record::Again(delay));
            }
            let name = said.extract::<&str>().ok();
            let other = Outcome::ALL.into_iter().find(|it| Some(it.name()) == name);
            let allowed = "None, Retry(seconds) or an outcome such as 'degraded'";
            other
                .map(Record::End)
                .ok_or_else(|| wrong("record", allowed, &said))
        })
    }

    fn release(&mut self, now: Instant, number: &mut u64) {
        self.ask((), |layer, py| {
            let call = layer.take(py, *number, now);
            let policy = layer.policy(py)?;
            policy
                .call_method1(intern!(py, "release"), (call,))
                .map(drop)
        });
    }

    fn boxed_clone(&self) -> Box<dyn Custom> {
        Box::new(Self::new(Arc::clone(&self.session), &self.config))
    }
}

fn seconds(time: Instant) -> f64 {
    time.since(Instant::ZERO).as_secs_f64()
}

/// The time in a `Wait` or a `Retry`, which have checked it.
fn delay(decision: &Bound<'_, PyAny>, field: &str) -> Option<Duration> {
    let seconds: f64 = decision.getattr(field).ok()?.extract().ok()?;
    Some(Duration::from_secs_f64(seconds))
}

fn wrong(method: &str, allowed: &str, said: &Bound<'_, PyAny>) -> PyErr {
    PyTypeError::new_err(format!(
        "`{method}` of a policy returns {allowed}, not {said:?}"
    ))
}

/// Durations are seconds, and whole numbers are `int`.
fn keywords<'py>(py: Python<'py>, settings: &Settings) -> PyResult<Bound<'py, PyDict>> {
    let keywords = PyDict::new(py);
    for (name, setting) in &settings.0 {
        match setting {
            Setting::Flag(flag) => keywords.set_item(name, flag),
            Setting::Number(n) if *n as i64 as f64 == *n => keywords.set_item(name, *n as i64),
            Setting::Number(number) => keywords.set_item(name, number),
            Setting::Duration(duration) => keywords.set_item(name, duration.as_secs_f64()),
            Setting::Text(text) => keywords.set_item(name, text),
        }?;
    }
    Ok(keywords)
}
