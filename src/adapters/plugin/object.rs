//! The state of one layer or balancer, which lives in a process of a plugin.

use super::Plugin;
use super::process::Process;
use super::protocol::{self, Traits};
use std::fmt;
use std::sync::Arc;

#[derive(Debug)]
pub(super) struct Object {
    plugin: Arc<Plugin>,
    settings: Arc<str>,
    pub(super) traits: Traits,
    /// Made for the first request, by the process of the thread that simulates it.
    handle: Option<Handle>,
}

/// An object that a process has made.
#[derive(Debug)]
struct Handle {
    process: Arc<Process>,
    number: u64,
}

/// Makes an object and drops it. The error is why the plugin refuses the settings.
pub(super) fn check(plugin: &Plugin, settings: &str) -> Result<Traits, String> {
    Handle::new(plugin, settings).map(|(_, traits)| traits)
}

impl Object {
    pub(super) fn new(plugin: &Arc<Plugin>, settings: Arc<str>, traits: Traits) -> Self {
        Self {
            plugin: Arc::clone(plugin),
            settings,
            traits,
            handle: None,
        }
    }

    /// Whether its plugin speaks version 2 of the protocol.
    pub(super) fn sees_requests(&self) -> bool {
        matches!(self.plugin.version.get(), Some((2, _)))
    }

    /// Another object with the same settings, in its first state.
    pub(super) fn fresh_copy(&self) -> Self {
        Self::new(&self.plugin, Arc::clone(&self.settings), self.traits)
    }

    /// Sends `VERB OBJECT ARGUMENTS`, and reads the response.
    pub(super) fn ask<T>(
        &mut self,
        verb: &str,
        arguments: fmt::Arguments<'_>,
        read: impl Fn(&str) -> Result<T, &'static str>,
    ) -> T {
        let Handle { process, number } = self.handle();
        let response = process.ask(format_args!("{verb} {number} {arguments}"), read);
        response.unwrap_or_else(|why| self.plugin.fail(why))
    }

    /// The same for a request without a response.
    pub(super) fn tell(&mut self, verb: &str, arguments: fmt::Arguments<'_>) {
        let Handle { process, number } = self.handle();
        process.tell(format_args!("{verb} {number} {arguments}"));
    }

    fn handle(&mut self) -> &Handle {
        let (plugin, settings) = (&*self.plugin, &self.settings);
        plugin.check();
        self.handle
            .get_or_insert_with(|| match Handle::new(plugin, settings) {
                Ok((handle, _)) => handle,
                Err(why) => plugin.fail(format!(
                    "refuses settings that it has accepted before: {why}"
                )),
            })
    }
}

impl Handle {
    fn new(plugin: &Plugin, settings: &str) -> Result<(Self, Traits), String> {
        let process = plugin.process();
        let number = process.next_object();
        let made = process.ask(format_args!("new {number}{settings}"), protocol::made);
        let traits = made.unwrap_or_else(|why| plugin.fail(why))?;
        Ok((Self { process, number }, traits))
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.process.tell(format_args!("drop {}", self.number));
    }
}
