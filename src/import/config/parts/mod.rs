//! Decides what is a service and what is a call. Readers only report what they have seen.
//!
//! | evidence | decision |
//! | --- | --- |
//! | [`Description`] | which deployment files describe the system, and which are alternatives |
//! | [`Running`] | whether a container is a service |
//! | [`Application`] | which service a file of settings belongs to |
//! | [`Mention`] | whether one service calls another |
//! | [`Backend`] | which service is behind a route |
//!
//! A route or a client's declaration is declared. A call that follows from an address, or from a likeness of names, is assumed. Weaker evidence adds
//! nothing to the model, and becomes a question.

mod applications;
mod backends;
mod calls;
mod containers;
mod descriptions;
mod likeness;
mod settings;
mod shared;

pub(super) use applications::{Application, place_applications, runs_proxy};
pub(super) use backends::Backend;
pub(super) use calls::{Mention, Source};
pub(super) use containers::{Running, admit};
pub(super) use descriptions::{Description, Platform, Purpose, alternatives, leave_out};
pub(super) use likeness::without_version;
pub(super) use settings::{by_name, client, named_in_code, report_spring};
pub(super) use shared::report_variables;
