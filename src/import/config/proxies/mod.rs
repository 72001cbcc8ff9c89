//! What the readers of proxies and meshes have in common.

pub(super) mod directives;
pub(super) mod group;
pub(super) mod routes;

/// The doubt about a proxy that retries failed connections and some responses, but no connection that breaks.
pub(crate) const RETRIES_BROKEN: &str = "this list has no exact counterpart: the model also retries requests whose connection \
                                         breaks, as in a crash";
