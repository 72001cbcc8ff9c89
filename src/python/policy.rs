//! Policy layers that are written in Python.

use crate::session::{Object, seconds};
use api::policy::Outcome;
use api::policy::config::{CustomConfig, Role};
use api::policy::custom::{Admit, Custom, Record, Request};
use clock::{Duration, Instant};
use pyo3::exceptions::PyTypeError;
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use std::collections::BTreeMap;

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
    /// The endpoint that is called, as `service.endpoint`.
    #[pyo3(get)]
    endpoint: Option<String>,
    /// Such as a customer; `None` if its workload has no `keys`.
    #[pyo3(get)]
    key: Option<u64>,
    /// That of its workload. Lower numbers are more important.
    #[pyo3(get)]
    priority: u32,
    /// When a `deadline` around it ends, in seconds since the start of the run.
    #[pyo3(get)]
    deadline: Option<f64>,
    /// The number of the user's request for which it is made; `None` for a message's handler.
    #[pyo3(get)]
    user_request: Option<u64>,
    /// When the user's request began, in seconds since the start of the run.
    #[pyo3(get)]
    user_started: Option<f64>,
    /// At a server: how many requests waited for a worker when it arrived.
    #[pyo3(get)]
    queue_length: Option<u32>,
    /// At a server: how many seconds the oldest of them had waited.
    #[pyo3(get)]
    queue_age: Option<f64>,
    /// At a server, once it has ended: how many seconds it has waited for a worker.
    #[pyo3(get)]
    queue_time: Option<f64>,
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
    policy: Object,
    /// The calls inside, by their numbers.
    calls: BTreeMap<u64, Py<Call>>,
    admitted: u64,
    /// The call that arrives, and its endpoint.
    next: (Request<'static>, Option<String>),
}

pub(crate) fn make(config: &CustomConfig) -> Result<Box<dyn Custom>, String> {
    if config.role != Role::Other {
        return Err("a policy in Python is a layer of its own; write `custom`".to_owned());
    }
    let policy = Object::new(config.maker.name(), &config.settings)?;
    Ok(layer(policy))
}

fn layer(policy: Object) -> Box<dyn Custom> {
    Box::new(Layer {
        policy,
        calls: BTreeMap::new(),
        admitted: 0,
        next: Default::default(),
    })
}

/// A call that was inside, at this time.
fn at(py: Python<'_>, call: Option<Py<Call>>, now: Instant) -> Bound<'_, Call> {
    let call = call.expect("it was admitted");
    call.borrow_mut(py).now = seconds(now);
    call.into_bound(py)
}

impl Custom for Layer {
    fn arrives(&mut self, request: &Request<'_>) {
        let (next, endpoint) = &mut self.next;
        *endpoint = request.endpoint.map(str::to_owned);
        (next.key, next.priority, next.deadline) =
            (request.key, request.priority, request.deadline);
        (next.user_request, next.user_started) = (request.user_request, request.user_started);
        (next.queue_length, next.queue_age) = (request.queue_length, request.queue_age);
    }

    fn waited(&mut self, number: &mut u64, time: Duration) {
        self.policy.ask((), |policy| {
            if let Some(call) = self.calls.get(number) {
                call.borrow_mut(policy.py()).queue_time = Some(time.as_secs_f64());
            }
            Ok(())
        });
    }

    fn admit(&mut self, now: Instant, number: &mut u64, random: &mut dyn FnMut() -> u64) -> Admit {
        self.policy.ask(Admit::Pass, |policy| {
            let py = policy.py();
            let (request, endpoint) = &mut self.next;
            let call = Call {
                endpoint: endpoint.take(),
                key: request.key,
                priority: request.priority,
                deadline: request.deadline.map(seconds),
                user_request: request.user_request,
                user_started: request.user_started.map(seconds),
                queue_length: request.queue_length,
                queue_age: request.queue_age.map(Duration::as_secs_f64),
                queue_time: None,
                now: seconds(now),
                started: seconds(now),
                attempt: 1,
                state: py.None(),
                generator: fastrand::Rng::with_seed(random()),
            };
            let call = Bound::new(py, call)?;
            let said = policy.call_method1(intern!(py, "admit"), (&call,))?;
            let admit = match said.extract::<bool>() {
                Ok(true) => Admit::Pass,
                Ok(false) => return Ok(Admit::Refuse),
                Err(_) => Admit::Wait(
                    delay(&said, "wait_s")
                        .ok_or_else(|| wrong("admit", "True, False or Wait(seconds)", &said))?,
                ),
            };
            self.admitted += 1;
            *number = self.admitted;
            self.calls.insert(*number, call.unbind());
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
        self.policy.ask(Record::End(outcome), |policy| {
            let py = policy.py();
            let call = at(py, self.calls.remove(number), now);
            let said =
                policy.call_method1(intern!(py, "record"), (&call, checked(py, outcome)?))?;
            if said.is_none() {
                return Ok(Record::End(outcome));
            }
            if let Some(delay) = delay(&said, "after_s") {
                call.borrow_mut().attempt += 1;
                self.calls.insert(*number, call.unbind());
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
        self.policy.ask((), |policy| {
            let py = policy.py();
            let call = at(py, self.calls.remove(number), now);
            policy
                .call_method1(intern!(py, "release"), (call,))
                .map(drop)
        });
    }

    fn boxed_clone(&self) -> Box<dyn Custom> {
        layer(self.policy.fresh())
    }
}

/// The name of an outcome, as a string that warns if it is compared with a word that is none.
pub(crate) fn checked(py: Python<'_>, outcome: Outcome) -> PyResult<Bound<'_, PyAny>> {
    static OUTCOMES: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    OUTCOMES
        .import(py, "stormglass.policy", "_OUTCOMES")?
        .get_item(outcome.name())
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
