//! What the readers of proxies and meshes have in common.

pub(super) mod directives;
pub(super) mod group;
pub(super) mod routes;
