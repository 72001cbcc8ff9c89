//! What a request carries for custom layers to see: its endpoint, and the user's request for which it is made.
//!
//! It travels with the [deadline](super::deadline), as both would in the headers of a real request.

use crate::core::handler::task::{NO_KEY, Origin};
use crate::core::workload::Workload;
use crate::core::{CallId, Core, NONE, StepId, TaskId};
use clock::Instant;
use model::Model;
use policy::config::{LayerConfig, Role};
use policy::custom::Request;
use std::collections::BTreeMap;

/// The number of a user's request, and when it began. Probes and the handlers of messages have none.
pub(crate) type UserRequest = Option<(u64, Instant)>;

/// The contexts of all requests. They stay empty unless a model has a custom layer.
#[derive(Debug, Default)]
pub(crate) struct Contexts {
    /// By the first operation of each endpoint.
    endpoints: BTreeMap<u32, String>,
    /// How many requests the users have begun.
    count: u64,
    /// By slot of a call.
    calls: Vec<UserRequest>,
    /// By slot of a root: the key of its owner, its user's request, and the first operation of its endpoint.
    requests: Vec<(u64, UserRequest, u32)>,
}

/// Whether a policy or the admission control of a service has a `custom` layer.
pub(in crate::core) fn are_read(model: &Model) -> bool {
    let revised = model.revisions.iter().flat_map(|it| it.policies.iter());
    let mut layers = (model.policies.iter().chain(revised)).flat_map(|it| &it.config.layers);
    layers.any(|it| matches!(it, LayerConfig::Custom(it) if it.role == Role::Other))
        || (0..model.services.len()).any(|it| model.services[it].admission.custom.is_some())
}

impl Contexts {
    /// `entries` has the first operations by service and endpoint.
    pub(in crate::core) fn new(model: &Model, entries: &[Vec<u32>]) -> Self {
        let mut contexts = Self::default();
        if are_read(model) {
            for (service, entries) in model.services.iter().zip(entries) {
                for (endpoint, entry) in service.endpoints.iter().zip(entries) {
                    let name = format!("{}.{}", service.name, endpoint.name);
                    contexts.endpoints.insert(*entry, name);
                }
            }
        }
        contexts
    }

    pub(in crate::core) fn of_call(&self, call: CallId) -> UserRequest {
        *self.calls.get(call.index())?
    }

    pub(in crate::core) fn set_call(&mut self, call: CallId, user: UserRequest) {
        if !self.endpoints.is_empty() {
            self.calls
                .resize(self.calls.len().max(call.index() + 1), None);
            self.calls[call.index()] = user;
        }
    }

    pub(in crate::core) fn set_request(&mut self, root: TaskId, context: (u64, UserRequest, u32)) {
        if !self.endpoints.is_empty() {
            let length = self.requests.len().max(root.index() + 1);
            self.requests.resize(length, (0, None, NONE));
            self.requests[root.index()] = context;
        }
    }

    /// The user's request and the first operation of a root with this key; `None` unless a call has sent it.
    pub(super) fn of_request(&self, root: TaskId, key: u64) -> Option<(UserRequest, u32)> {
        let (owner, user, entry) = *self.requests.get(root.index())?;
        (owner == key).then_some((user, entry))
    }

    /// What a layer sees of a call of the endpoint that begins with `entry`.
    pub(in crate::core) fn shown(
        &self,
        (user, entry): (UserRequest, u32),
        (origin, workloads): (Origin, &[Workload]),
        deadline: Instant,
    ) -> Request<'_> {
        let mut request = Request::default();
        request.endpoint = self.endpoints.get(&entry).map(String::as_str);
        request.key = (origin.key != NO_KEY).then_some(origin.key.into());
        request.priority = origin.priority(workloads);
        request.deadline = (deadline != Instant::NEVER).then_some(deadline);
        (request.user_request, request.user_started) = user.unzip();
        request
    }
}

impl Core {
    fn user_of(&self, task: TaskId) -> UserRequest {
        let root = self.tasks[task].root;
        self.contexts.of_request(root, self.tasks[root].key)?.0
    }

    /// That of the request for which a step waits.
    pub(crate) fn step_user(&self, step: StepId) -> UserRequest {
        self.user_of(step.task)
    }

    /// A call without a parent is a new request of a user.
    #[cold]
    pub(in crate::core) fn inherit_context(&mut self, call: CallId, parent: TaskId) {
        let user = if parent == TaskId::NONE {
            self.contexts.count += 1;
            Some((self.contexts.count, self.now))
        } else {
            self.user_of(parent)
        };
        self.contexts.set_call(call, user);
    }
}
