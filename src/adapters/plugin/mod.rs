//! Programs that decide for a `custom` layer or balancer, over their standard input and output.
//! plugins/README.md has the protocol.
//!
//! Each thread has its own process, and each layer or balancer its own object in one of these. Neither has a way to return an error, and
//! a made-up decision could end in a stored result. So a plugin that fails unwinds the stack, with a [`Failure`] as payload.

mod balancer;
mod layer;
mod object;
mod process;
mod protocol;

use balancer::PluginBalancer;
use layer::PluginLayer;
use object::Object;
use policy::config::{CustomConfig, Role};
use policy::custom::balancer::{CustomBalancer, CustomBalancerConfig};
use policy::custom::{Custom, Registry, Settings};
use process::Process;
use protocol::Traits;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

pub use process::stop_waiting;

/// A program, and its running processes.
#[derive(Debug)]
pub struct Plugin {
    name: String,
    command: String,
    /// The longest wait for a response.
    timeout: Duration,
    thread_number: fn() -> usize,
    /// By the number of their thread.
    processes: Mutex<BTreeMap<usize, Arc<Process>>>,
    /// The response to each text of settings, so that reading many variants of a model asks once.
    checked: Mutex<BTreeMap<String, Result<Traits, String>>>,
    /// That of the protocol, and its own.
    version: OnceLock<(u8, String)>,
    failure: OnceLock<Failure>,
}

/// Why a plugin cannot be used any more. It lacks the command, which may have secrets in it.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The name of the plugin.
    pub plugin: String,
    why: String,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the plugin `{}` {}", self.plugin, self.why)
    }
}

impl Plugin {
    /// A plugin that the system's shell runs with this command, when it is first needed. `thread_number` tells the threads
    /// that work at the same time apart.
    pub fn new(
        name: &str,
        command: &str,
        timeout: Duration,
        thread_number: fn() -> usize,
    ) -> Arc<Self> {
        Arc::new(Self {
            name: name.to_owned(),
            command: command.to_owned(),
            timeout,
            thread_number,
            processes: Mutex::default(),
            checked: Mutex::default(),
            version: OnceLock::new(),
            failure: OnceLock::new(),
        })
    }

    /// The name by which models know it.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The version that it gives of itself. It is started for that.
    pub fn version(&self) -> &str {
        self.process();
        self.version.get().map_or("", |(_, own)| own)
    }

    /// The command that starts it, which may have secrets in it.
    pub fn command(&self) -> &str {
        &self.command
    }

    /// Whether a model has named it.
    pub fn is_used(&self) -> bool {
        !locked(&self.checked).is_empty()
    }

    /// Adds it to the implementations that models may name.
    pub fn register(self: &Arc<Self>, registry: Registry) -> Registry {
        let [for_layers, for_balancers] = [Arc::clone(self), Arc::clone(self)];
        let registry = registry.with_closure(&self.name, move |config| for_layers.layer(config));
        let balancer = move |config: &CustomBalancerConfig| for_balancers.balancer(config);
        registry.with_balancer_closure(&self.name, balancer)
    }

    /// Ends its processes, and all that they have started.
    pub fn stop(&self) {
        self.first_failure("was stopped".to_owned());
        let processes = std::mem::take(&mut *locked(&self.processes));
        processes.values().for_each(|process| process.close());
        processes.values().for_each(|process| process.stop());
    }

    fn layer(self: &Arc<Self>, config: &CustomConfig) -> Result<Box<dyn Custom>, String> {
        if config.role != Role::Other {
            return Err(
                "a plugin is a `custom` layer, with all its settings under `with`".to_owned(),
            );
        }
        let object = self.object(&config.settings)?;
        if object.traits.is_balancer {
            return Err("it is a balancer, so name it under a service's `balancer`".to_owned());
        }
        Ok(Box::new(PluginLayer::new(object)))
    }

    fn balancer(
        self: &Arc<Self>,
        config: &CustomBalancerConfig,
    ) -> Result<Box<dyn CustomBalancer>, String> {
        let object = self.object(&config.settings)?;
        if !object.traits.is_balancer {
            return Err(
                "it is no balancer, because it does not respond to `new` with `ok balancer`"
                    .to_owned(),
            );
        }
        Ok(Box::new(PluginBalancer(object)))
    }

    /// The error is why it refuses the settings.
    fn object(self: &Arc<Self>, settings: &Settings) -> Result<Object, String> {
        let settings = protocol::settings(settings);
        let known = locked(&self.checked).get(&settings).cloned();
        let traits = known.unwrap_or_else(|| {
            let traits = object::check(self, &settings);
            locked(&self.checked).insert(settings.clone(), traits.clone());
            traits
        })?;
        Ok(Object::new(self, settings.into(), traits))
    }

    /// The process of this thread.
    fn process(&self) -> Arc<Process> {
        self.check();
        let number = (self.thread_number)();
        let mut processes = locked(&self.processes);
        if let Some(process) = processes.get(&number) {
            return Arc::clone(process);
        }
        let started = Process::start(&self.command, self.timeout);
        let process = Arc::new(started.unwrap_or_else(|why| self.fail(why)));
        processes.insert(number, Arc::clone(&process));
        drop(processes);
        let version = process
            .greeting(protocol::version)
            .unwrap_or_else(|why| self.fail(why));
        let first = self.version.get_or_init(|| version.clone());
        if *first != version {
            self.fail(format!(
                "has changed its version from `{} {}` to `{} {}`",
                first.0, first.1, version.0, version.1
            ));
        }
        process
    }

    /// Does not return if it has failed, on any thread.
    fn check(&self) {
        if let Some(failure) = self.failure.get() {
            std::panic::resume_unwind(Box::new(failure.clone()));
        }
    }

    #[cold]
    fn fail(&self, why: String) -> ! {
        std::panic::resume_unwind(Box::new(self.first_failure(why).clone()))
    }

    /// Records a failure, unless there was one before.
    fn first_failure(&self, why: String) -> &Failure {
        let plugin = self.name.clone();
        self.failure.get_or_init(|| Failure { plugin, why })
    }
}

fn locked<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}
