//! Settings of callers and proxies, kept with their format until all files are read.

use super::Files;
use super::containers::Proxy;
use crate::document::Node;
use crate::document::unread::harmless;
use system::System;

/// Settings of a caller or a proxy.
pub(crate) struct Caller {
    pub(crate) file: usize,
    pub(crate) document: Node,
    pub(crate) format: &'static Format,
}

/// A format of settings of callers or proxies.
pub(crate) struct Format {
    pub(crate) name: &'static str,
    pub(crate) read: Read,
    pub(crate) proxy: Option<Describe>,
    /// Whether a document may hold for a profile only.
    pub(crate) has_profiles: bool,
    /// Its keys that have no effect on behaviour.
    pub(crate) harmless: &'static str,
}

/// Adds the content of a document to the system.
type Read = fn(usize, &Node, &Files, &mut System);
/// What can be read from a proxy's configuration before any service is known.
type Describe = fn(usize, &Node) -> Proxy;

impl Format {
    pub(crate) const fn caller(name: &'static str, read: Read) -> Self {
        Self {
            name,
            read,
            proxy: None,
            has_profiles: false,
            harmless: "",
        }
    }

    pub(crate) const fn proxy(name: &'static str, read: Read, describe: Describe) -> Self {
        Self {
            proxy: Some(describe),
            ..Self::caller(name, read)
        }
    }

    /// The settings of a server, which are read together with its command line.
    pub(crate) const fn server(name: &'static str) -> Self {
        Self::caller(name, |_, _, _, _| {}).dismissing(harmless::SERVERS)
    }

    pub(crate) const fn dismissing(self, harmless: &'static str) -> Self {
        Self { harmless, ..self }
    }
}
