//! How an instance serves requests side by side, as its command line and settings state it.

use super::origin::{Origin, Sourced};

/// Values of `telemetry.sdk.language`: whether handlers block, if that is the same in all servers, and whether a
/// process computes on one core.
const LANGUAGES: [(&str, Option<bool>, bool); 10] = [
    ("nodejs", Some(false), true),
    ("python", None, true),
    ("ruby", Some(true), true),
    ("php", Some(true), true),
    ("java", None, false),
    ("kotlin", None, false),
    ("go", Some(false), false),
    ("dotnet", Some(false), false),
    ("rust", Some(false), false),
    ("erlang", Some(false), false),
];

/// What files state about the server of a service. `None` is unknown.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Runtime {
    /// As `telemetry.sdk.language` names it.
    pub language: Option<String>,
    /// The one that its command, its image or its settings show. Spans and metrics know better.
    pub configured_language: Option<&'static str>,
    /// The processes of an instance that serve requests.
    pub processes: Option<Sourced<u32>>,
    /// The requests that one process serves at a time. An event loop has no such limit, unless one is set.
    pub threads: Option<Sourced<u32>>,
    /// The connections of applications that a database accepts.
    pub max_connections: Option<Sourced<u32>>,
    /// The messages that an instance with an event loop takes from a queue at a time.
    pub jobs: Option<Sourced<u32>>,
    /// Whether a handler keeps its thread while it waits.
    pub blocks: Option<Sourced<bool>>,
    /// Whether a process computes on one core at most, as an event loop or an interpreter with a global lock does.
    pub one_core: Option<Sourced<bool>>,
    /// Where an owner finds the number of workers, such as `gunicorn --workers and --threads`.
    pub see: Option<&'static str>,
    pub pools: Vec<Pool>,
    /// Whether a file sets the wait for a connection to a value that is not known.
    pub has_unknown_pool_wait: bool,
    pub holding: Holding,
}

/// For how long a framework usually keeps a connection to the database.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Holding {
    #[default]
    Query,
    /// As in a method with Spring's `@Transactional`.
    Transaction,
    /// From the first statement until the response, as with Spring's `open-in-view`.
    UntilResponse,
}

/// A pool of connections; each process has its own.
#[derive(Clone, PartialEq, Debug)]
pub struct Pool {
    /// The service that the connections lead to; `None` for the caller's database, whichever that is.
    pub to: Option<String>,
    /// The most connections, with any overflow.
    pub size: Option<Sourced<u32>>,
    /// How long a request waits for a connection before it fails, in nanoseconds.
    pub max_wait: Option<Sourced<f64>>,
}

impl Pool {
    /// What a pool leads to if no call shows its store, and the waiting of its service is assumed to hold it.
    pub const UNSEEN_STORE: &str = "unseen-store";

    /// The size for a setting of which 0 is no limit, as in `database/sql`, SQLAlchemy, MongoDB's drivers and PgBouncer.
    pub fn size_of(stated: Sourced<u32>) -> Sourced<u32> {
        /// No process holds as many connections, and a hundred processes stay within the largest pool of a model.
        const UNLIMITED_SIZE: u32 = 10_000;
        match stated.value {
            0 => Sourced::new(UNLIMITED_SIZE, stated.origin),
            _ => stated,
        }
    }

    /// One for which requests wait without a limit.
    pub fn new(to: Option<String>, size: Option<Sourced<u32>>) -> Self {
        let max_wait = None;
        Self { to, size, max_wait }
    }
}

impl Runtime {
    /// Adds what follows from a language that this `source` names, where nothing else says it.
    pub fn add_language(&mut self, language: &str, source: &str) {
        if !language.is_empty() {
            self.language.get_or_insert_with(|| language.to_owned());
        }
        if let Some((_, blocks, one_core)) = LANGUAGES.iter().find(|(name, ..)| *name == language) {
            let origin = Origin::Default(format!("{language}, which the {source} name"));
            let shown = |value| Sourced::new(value, origin.clone());
            self.blocks = self.blocks.take().or(blocks.map(shown));
            self.one_core.get_or_insert(shown(*one_core));
        }
    }

    /// The processes of an instance; one if nothing states them.
    pub fn process_count(&self) -> u32 {
        self.processes.as_ref().map_or(1, |count| count.value)
    }

    /// The pools whose connections may lead to a store.
    pub fn pools_to(&self, store: &str) -> impl Iterator<Item = &Pool> {
        let pools = self.pools.iter();
        pools.filter(move |pool| pool.to.as_deref().is_none_or(|to| to == store))
    }

    /// Whether a handler is known to keep its thread while it waits.
    pub fn has_threads(&self) -> bool {
        self.blocks.as_ref().is_some_and(|blocks| blocks.value)
    }

    /// The cores that an instance can use, if each of its processes has one.
    pub fn own_cores(&self) -> Option<u32> {
        self.one_core
            .as_ref()
            .is_some_and(|one_core| one_core.value)
            .then_some(self.process_count())
    }

    /// A runtime that computes on many cores needs one process: there, a variable such as `WORKERS` counts threads.
    pub fn workers_as_threads(&mut self) {
        let has_many_cores = self
            .one_core
            .as_ref()
            .is_some_and(|one_core| !one_core.value);
        let is_stated = |count: &mut Sourced<u32>| count.value > 1 && count.origin.is_declared();
        if has_many_cores && let Some(workers) = self.processes.take_if(is_stated) {
            let why = Origin::assumed("a variable gives its workers, which may be for other work");
            self.threads
                .get_or_insert(Sourced::new(workers.value, why.clone()));
            if !self.has_threads() {
                self.blocks = Some(Sourced::new(true, why));
            }
        }
    }

    pub fn is_event_loop(&self) -> bool {
        self.blocks.as_ref().is_some_and(|blocks| !blocks.value) && self.own_cores().is_some()
    }
}
