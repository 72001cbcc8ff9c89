//! Whether a container is a service.

use crate::files::Files;
use system::System;
use system::roles::{Role, runs_once};

/// What a manifest or a Compose file says about a container.
pub(crate) struct Running<'a> {
    pub(crate) name: &'a str,
    /// Empty if no file names one.
    pub(crate) image: &'a str,
    pub(crate) hosts: &'a [String],
    pub(crate) is_traced: bool,
    /// Whether it may end: nothing restarts it, and it has no port.
    pub(crate) may_end: bool,
    /// Whether another container waits for its end.
    pub(crate) is_awaited: bool,
    /// Whether requests go only to another version of it.
    pub(crate) is_spare: bool,
}

/// Returns the role of a container. If that is no role of a service, its hosts are left out.
pub(crate) fn admit(container: &Running<'_>, files: &mut Files, system: &mut System) -> Role {
    let Running { name, image, .. } = *container;
    let role = match Role::of(name, image) {
        Role::LoadGenerator => Role::LoadGenerator,
        _ if container.is_spare => Role::Spare,
        _ if container.may_end && (container.is_awaited || runs_once(name, image)) => Role::Job,
        role => role,
    };
    let why = match role {
        role if role.is_service() => return role,
        _ if container.is_traced => return Role::Application,
        Role::Spare => "is a version that no Service selects: left out",
        Role::Job => "runs only at startup: left out",
        _ => "monitoring or load generation: left out",
    };
    system.note(name, why);
    files.left_out.extend(container.hosts.iter().cloned());
    role
}
