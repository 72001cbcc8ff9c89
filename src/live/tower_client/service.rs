//! The service with a policy around it.

use super::ResponseFuture;
use super::shared::Shared;
use crate::{Classify, Error};
use std::fmt;
use std::sync::Arc;
use std::task::{Context, Poll};
use tower::Service;

/// A policy around the service `S`; clones share the policy's state (breakers, budgets, limits).
///
/// It is always ready: the policy decides about a call when it is made. Each attempt waits until a clone of the inner
/// service is ready, and then calls it; timeouts cover the wait, too.
///
/// The future borrows nothing, and does nothing until it is polled. Dropping it drops its attempts and gives back all
/// permits; no outcome is recorded.
pub struct Policy<S, C> {
    inner: S,
    shared: Arc<Shared<C>>,
}

impl<S, C> Policy<S, C> {
    pub(crate) fn new(inner: S, shared: Shared<C>) -> Self {
        Self {
            inner,
            shared: Arc::new(shared),
        }
    }

    /// The numbers of open and of half-open circuit breakers; `None` for a policy without one.
    pub fn breakers(&self) -> Option<(u32, u32)> {
        self.shared.breakers()
    }
}

impl<S: Clone, C> Clone for Policy<S, C> {
    fn clone(&self) -> Self {
        Self {
            inner: self.inner.clone(),
            shared: Arc::clone(&self.shared),
        }
    }
}

impl<S: fmt::Debug, C> fmt::Debug for Policy<S, C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Policy")
            .field("inner", &self.inner)
            .finish_non_exhaustive()
    }
}

impl<S, C, Request> Service<Request> for Policy<S, C>
where
    S: Service<Request> + Clone,
    C: Classify<Request, S::Response, S::Error>,
    Request: Clone,
{
    type Response = S::Response;
    type Error = Error<S::Error>;
    type Future = ResponseFuture<S, C, Request>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request) -> Self::Future {
        ResponseFuture::new(Arc::clone(&self.shared), self.inner.clone(), request)
    }
}
