//! The endpoints of services, and their steps.

use super::Origin;
use super::data::EndpointKind;
use super::origin::Sourced;
use crate::notation::Distribution;

#[derive(Clone, PartialEq, Debug)]
pub struct Endpoint {
    pub name: String,
    /// The traced method and path, such as `GET /items/{id}`.
    pub route: Option<String>,
    /// What its requests do to data, if there is evidence.
    pub kind: Option<Sourced<EndpointKind>>,
    pub steps: Vec<Step>,
}

impl Endpoint {
    /// An endpoint without a traced method and path.
    pub fn new(name: String, steps: Vec<Step>) -> Self {
        let (route, kind) = (None, None);
        Self {
            name,
            route,
            kind,
            steps,
        }
    }
}

#[derive(Clone, PartialEq, Debug)]
pub enum Step {
    Compute(Sourced<Distribution>),
    Wait(Sourced<Distribution>),
    /// Nanoseconds of CPU time that no span shows. The steps of one service have one assumption in common.
    Unseen(f64),
    /// A time that traces have recorded, by its number there, until it is measured.
    Traced(usize),
    /// Steps that hold a connection to this store.
    Hold(String, Vec<Step>),
    Call {
        service: String,
        endpoint: String,
        need: Need,
    },
    Publish(String),
    Parallel(Vec<Vec<Step>>),
    /// Alternatives, with the number of requests that took each.
    Choose(Vec<(u32, Vec<Step>)>),
    Repeat(u32, Vec<Step>),
    Fail(Sourced<f64>),
}

/// Whether a handler fails if a call does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Need {
    Required,
    /// It has survived failures of the call, but too few to be sure.
    MaybeOptional,
    Optional,
}

impl Need {
    /// Fewer failures may all be of one kind that the handler expects.
    pub const MIN_FAILURES: u32 = 5;
}

impl Step {
    /// A call whose failure ends the handler.
    pub fn call(service: &str, endpoint: &str) -> Self {
        Self::Call {
            service: service.to_owned(),
            endpoint: endpoint.to_owned(),
            need: Need::Required,
        }
    }

    /// Computing that always takes so many nanoseconds.
    pub fn work(ns: f64, origin: Origin) -> Self {
        Self::Compute(Sourced::new(Distribution::Constant(ns), origin))
    }

    /// The lists of steps within this one.
    pub fn inner(&self) -> Vec<&[Self]> {
        match self {
            Self::Parallel(branches) => branches.iter().map(Vec::as_slice).collect(),
            Self::Choose(ways) => ways.iter().map(|(_, steps)| &**steps).collect(),
            Self::Repeat(_, steps) | Self::Hold(_, steps) => vec![steps],
            _ => Vec::new(),
        }
    }

    pub fn step_lists_mut(&mut self) -> Vec<&mut Vec<Self>> {
        match self {
            Self::Parallel(branches) => branches.iter_mut().collect(),
            Self::Choose(ways) => ways.iter_mut().map(|(_, steps)| steps).collect(),
            Self::Repeat(_, steps) | Self::Hold(_, steps) => vec![steps],
            _ => Vec::new(),
        }
    }

    /// Visits these steps and all within them.
    pub fn walk(steps: &mut [Self], visit: &mut dyn FnMut(&mut Self)) {
        for step in steps {
            visit(step);
            step.step_lists_mut()
                .into_iter()
                .for_each(|inner| Self::walk(inner, visit));
        }
    }

    /// Replaces each of these steps, and of those within them, by some others.
    pub fn replace(steps: &mut Vec<Self>, by: &dyn Fn(Self) -> Vec<Self>) {
        for mut step in std::mem::take(steps) {
            step.step_lists_mut()
                .into_iter()
                .for_each(|inner| Self::replace(inner, by));
            steps.extend(by(step));
        }
    }

    /// Service and endpoint of the calls, in order. Skips steps that `enter` refuses, with all that is in them.
    pub fn calls(steps: &[Self], enter: fn(&Self) -> bool) -> Vec<(&str, &str)> {
        let mut calls = Vec::new();
        for step in steps.iter().filter(|step| enter(step)) {
            if let Self::Call {
                service, endpoint, ..
            } = step
            {
                calls.push((&**service, &**endpoint));
            }
            for steps in step.inner() {
                calls.extend(Self::calls(steps, enter));
            }
        }
        calls
    }

    /// Whether this step, or one within it, calls a service that `is_wanted`.
    pub fn calls_any(&self, is_wanted: impl Fn(&str) -> bool) -> bool {
        let calls = Self::calls(std::slice::from_ref(self), |_| true);
        calls.iter().any(|(callee, _)| is_wanted(callee))
    }

    pub fn calls_service(&self, service: &str) -> bool {
        self.calls_any(|callee| callee == service)
    }

    /// Whether one of these steps, or of those within them, publishes to a queue.
    pub fn publishes(steps: &[Self], queue: &str) -> bool {
        steps.iter().any(|step| {
            matches!(step, Self::Publish(own) if own == queue)
                || step
                    .inner()
                    .iter()
                    .any(|inner| Self::publishes(inner, queue))
        })
    }

    /// Whether this step, or one within it, holds a connection to a store.
    pub fn holds(&self, store: &str) -> bool {
        let mut inner = self.inner().into_iter().flatten();
        matches!(self, Self::Hold(pool, _) if pool == store) || inner.any(|step| step.holds(store))
    }
}
