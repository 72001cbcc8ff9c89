//! What the name of a variable says: which kind of setting it is, about whom, and in which unit.

use super::settings::Settings;
use crate::document::Node;
use crate::files::addresses::addresses;
use system::Origin;
use system::notation::{Words, names};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    PoolWait,
    /// HikariCP and node-postgres have this name for the wait for a pool.
    ConnectionWait,
    Overflow,
    PoolSize,
    RetryPause,
    Attempts,
    Retries,
    Timeout,
    Processes,
    Threads,
}

impl Kind {
    pub(super) fn is_of_pool(self) -> bool {
        matches!(
            self,
            Self::PoolSize | Self::PoolWait | Self::ConnectionWait | Self::Overflow
        )
    }
}

/// How the names of each kind end. The first that fits counts.
const ENDINGS: [(Kind, &str); 10] = [
    (
        Kind::PoolWait,
        "POOL_TIMEOUT POOL_WAIT POOL_WAIT_TIMEOUT POOL_MAX_WAIT POOL_ACQUIRE_TIMEOUT ACQUIRE_TIMEOUT POOL_ACQUISITION_TIMEOUT ACQUISITION_TIMEOUT POOL_ACQUIRE POOL_CONNECTION_TIMEOUT CHECKOUT_TIMEOUT",
    ),
    (
        Kind::Overflow,
        "POOL_MAX_OVERFLOW POOL_OVERFLOW MAX_OVERFLOW",
    ),
    (
        Kind::PoolSize,
        "MAXIMUM_POOL_SIZE MAX_POOL_SIZE POOL_MAX_SIZE POOL_SIZE_MAX POOL_SIZE POOL_MAX_CONNECTIONS POOL_MAX_CONNS POOL_MAX MAX_POOL POOL MAX_OPEN_CONNS MAX_OPEN_CONNECTIONS MAX_CONNECTIONS MAX_CONNS MAX_CONN CONNECTION_LIMIT MAX_SOCKETS POOL_LIMIT",
    ),
    (
        Kind::RetryPause,
        "RETRY_DELAY RETRY_BACKOFF RETRY_WAIT RETRY_INTERVAL RETRY_PAUSE RETRY_SLEEP BACKOFF",
    ),
    (
        Kind::Attempts,
        "RETRY_MAX_ATTEMPTS MAX_RETRY_ATTEMPTS RETRY_ATTEMPTS MAX_ATTEMPTS ATTEMPTS MAX_TRIES TRIES",
    ),
    (
        Kind::Retries,
        "MAX_RETRIES NUM_RETRIES RETRIES RETRY_COUNT RETRY_MAX RETRY_LIMIT MAX_RETRY RETRY",
    ),
    (Kind::ConnectionWait, "CONNECTION_TIMEOUT CONN_TIMEOUT"),
    (Kind::Timeout, "TIMEOUT DEADLINE"),
    (
        Kind::Threads,
        "WORKER_THREADS MAX_THREADS NUM_THREADS THREADS_MAX THREAD_COUNT THREAD_POOL_SIZE THREAD_POOL THREADS",
    ),
    (
        Kind::Processes,
        "WEB_CONCURRENCY WORKER_PROCESSES MAX_WORKERS NUM_WORKERS N_WORKERS NUMBER_OF_WORKERS WORKER_COUNT WORKERS_COUNT CLUSTER_WORKERS CLUSTER_SIZE WORKERS PROCESSES",
    ),
];

/// The last word of a name, with the nanoseconds of its unit.
const UNITS: [(&str, f64); 4] = [
    ("MS MSEC MILLIS MILLISECONDS", 1e6),
    ("S SEC SECS SECOND SECONDS", 1e9),
    ("US MICROS MICROSECONDS", 1e3),
    ("MINUTES", 60e9),
];

/// Words that say that a setting is about calls, without naming the callee.
const CALLS: Words = Words(
    "HTTP CLIENT REQUEST REQUESTS UPSTREAM DOWNSTREAM OUTBOUND CALL GRPC RPC API FETCH AXIOS HTTPX",
);
/// How the names begin that Spring has for its clients.
const CLIENTS: Words = Words(
    "_SPRING_CLOUD_OPENFEIGN_CLIENT_CONFIG _FEIGN_CLIENT_CONFIG _SPRING_HTTP_CLIENTS _SPRING_HTTP_CLIENT",
);
/// Words that say nothing about the callee.
const FILLERS: Words =
    Words("APP SERVICE SERVICES CLIENTS SVC DEFAULT READ RESPONSE BASE WEB SERVER TOMCAT COMMAND");
const DATABASE: Words = Words(
    "DB DATABASE PG POSTGRES POSTGRESQL MYSQL MARIADB SQL SQLALCHEMY JDBC HIKARI DATASOURCE STATEMENT QUERY KNEX SEQUELIZE TYPEORM PRISMA ECTO PGX",
);
/// Words before those that make a setting one of something else.
const NOT_THE_DATABASE: Words =
    Words("MIN MINIMUM INITIAL IDLE READ WRITE REPLICA TEST SLOW REDIS CACHE");
const ADDRESS: Words = Words("URL URI HOST HOSTNAME ADDR ADDRESS ENDPOINT DSN TARGET URLS HOSTS");
/// Words in the names and images of databases, and of other stores.
pub(super) const DATABASES: Words =
    Words("db database postgres postgresql pg pgbouncer mysql mariadb mssql mongo mongodb");
pub(super) const STORES: Words = Words("redis valkey memcached cache kafka rabbitmq nats");
/// Words of names that may be about behaviour under load.
const BEHAVIOUR: Words = Words(
    "TIMEOUT DEADLINE RETRY RETRIES ATTEMPTS BACKOFF POOL WORKERS THREADS THREAD CONCURRENCY CONNECTIONS CONNS BREAKER BULKHEAD LIMIT GOMAXPROCS CONN BACKLOG CHILDREN",
);

/// Whether the name of a setting suggests that it changes the behaviour under load.
pub(crate) fn is_about_load(name: &str) -> bool {
    words(name).iter().any(|word| BEHAVIOUR.has(word))
}

/// Whom a variable is about.
#[derive(Clone, PartialEq)]
pub(super) enum Target {
    Itself,
    Database,
    Callee(String),
    AnyCallee,
}

pub(super) struct Variable<'a> {
    pub(super) name: &'a str,
    pub(super) value: &'a Node,
    pub(super) kind: Kind,
    pub(super) target: Target,
    /// The nanoseconds of the unit in its name.
    pub(super) unit: Option<f64>,
    /// Whether its name leaves open what it is about.
    is_vague: bool,
}

impl Variable<'_> {
    pub(super) fn origin(&self) -> Origin {
        if !self.is_vague {
            return self.value.origin();
        }
        let about = if self.target == Target::Database {
            "the database"
        } else {
            "all calls"
        };
        Origin::Assumed(format!(
            "{} is read as a setting for {about} ({})",
            self.name,
            self.value.location()
        ))
    }
}

/// The words of a name in capitals: `Catalog__TimeoutMs` has three, and so has `DB_MAXCONNS`.
pub(super) fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut is_lower = false;
    for c in name.chars() {
        if is_lower && c.is_ascii_uppercase() {
            spaced.push('_');
        }
        is_lower = c.is_ascii_lowercase();
        spaced.push(c.to_ascii_uppercase());
    }
    let words = spaced
        .split(['_', '.', '-', ':'])
        .filter(|word| !word.is_empty());
    let words = words.flat_map(|word| parts(word).unwrap_or_else(|| vec![word]));
    words.map(str::to_owned).collect()
}

/// The words that were joined into this one, as Spring wants it for variables.
fn parts(mut word: &str) -> Option<Vec<&str>> {
    // A word comes before those with which it begins.
    const PARTS: Words = Words(
        "MAXIMUM MAX POOL SIZE OPEN CONNECTIONS CONNECTION CONNS CONN READ TIMEOUT ATTEMPTS RETRIES RETRY \
                         COUNT DELAY BASE URL THREADS LIMIT PG DB MS SECONDS",
    );
    let mut parts = Vec::new();
    while !word.is_empty() {
        let part = PARTS.iter().find(|part| word.starts_with(part))?;
        parts.push(part);
        word = &word[part.len()..];
    }
    Some(parts)
}

/// The names of all settings of an application, which explain each other.
pub(super) struct Naming<'a> {
    all: Vec<(Vec<String>, &'a Node)>,
    settings: &'a Settings<'a>,
    has_database: bool,
}

impl<'a> Naming<'a> {
    pub(super) fn new(
        named: &[(&str, &'a Node)],
        settings: &'a Settings,
        has_database: bool,
    ) -> Self {
        let all = named
            .iter()
            .map(|(name, value)| (words(name), *value))
            .collect();
        Self {
            all,
            settings,
            has_database,
        }
    }

    pub(super) fn variable(&self, name: &'a str, value: &'a Node) -> Option<Variable<'a>> {
        let mut words = words(name);
        let last = words.last()?;
        let unit = UNITS
            .iter()
            .find(|(names, _)| Words(names).has(last))
            .map(|(_, unit)| *unit);
        if unit.is_some() {
            words.pop();
            words.pop_if(|word| word == "IN");
        }
        let mut joined = format!("_{}", words.join("_"));
        if let Some(rest) = CLIENTS.iter().find_map(|start| joined.strip_prefix(start)) {
            joined = format!("_CLIENT{rest}");
        }
        let endings = ENDINGS
            .iter()
            .flat_map(|(kind, endings)| endings.split(' ').map(move |end| (*kind, end)));
        let mut fitting = endings.filter_map(|(kind, end)| {
            let start = joined.strip_suffix(end)?.strip_suffix('_')?;
            let start: Vec<&str> = start.split('_').skip(1).collect();
            Some((kind, self.target(kind, end, &start)?))
        });
        // These could also limit the connections of its own clients.
        let is_bare = self.has_database
            && Words("_MAX_CONNECTIONS _MAX_CONNS _MAX_CONN _CONNECTIONS").has(&joined);
        let other =
            || (is_bare || is_pool_size(&words)).then_some((Kind::PoolSize, Target::Database));
        let (kind, target) = fitting.next().or_else(other)?;
        let is_vague = is_bare || target == Target::AnyCallee;
        Some(Variable {
            name,
            value,
            kind,
            target,
            unit,
            is_vague,
        })
    }

    /// Whom a variable is about whose name has these words before its ending.
    fn target(&self, kind: Kind, ending: &str, start: &[&str]) -> Option<Target> {
        let similar = |name: &str| self.settings.files.similar(name);
        let is_own = |name: &str| similar(name).as_ref() == Some(&self.settings.program.service);
        let name = stem(start);
        if matches!(kind, Kind::Processes | Kind::Threads) {
            return (name.is_empty() || is_own(&name)).then_some(Target::Itself);
        }
        let is_pool = kind.is_of_pool();
        let is_database = |words: &[&str]| {
            let fits = |word: &&str| {
                DATABASE.has(word)
                    || FILLERS.has(word)
                    || is_pool && *word == "CONNECTION"
                    || is_own(word)
            };
            words.iter().any(|word| DATABASE.has(word)) && words.iter().all(fits)
        };
        // Applications mostly retry their first connection, not their statements.
        let database = (is_pool || kind == Kind::Timeout).then_some(Target::Database);
        if is_database(start) {
            return database;
        }
        if let Some(to) = self.addressed(start) {
            return Some(Target::Callee(to));
        }
        if let Some((first, rest)) = start.split_first()
            && is_database(rest)
            && self.is_prefix(first)
        {
            return database;
        }
        if !name.is_empty() {
            return similar(&name)
                .filter(|_| !is_own(&name))
                .map(Target::Callee);
        }
        let is_call = start.iter().any(|word| CALLS.has(word));
        match kind {
            _ if start.contains(&"SERVER") || start.contains(&"TOMCAT") => None,
            _ if is_pool => (!is_call && (ending.contains("POOL") || kind == Kind::Overflow))
                .then_some(Target::Database),
            Kind::Timeout => is_call.then_some(Target::AnyCallee),
            _ => Some(Target::AnyCallee),
        }
    }

    /// `API_TIMEOUT` is about the host in `API_URL`, and `CATALOG_HTTP_TIMEOUT` about that in `CATALOG_BASE_URL`.
    fn addressed(&self, start: &[&str]) -> Option<String> {
        let name = stem(start);
        self.all.iter().find_map(|(other, value)| {
            let (last, before) = other.split_last()?;
            let is_same =
                before == start && !start.is_empty() || stem(before) == name && !name.is_empty();
            if !ADDRESS.has(last) || !is_same {
                return None;
            }
            let hosts = addresses(value.peek());
            let known = hosts
                .iter()
                .find_map(|(host, _)| self.settings.files.service(host));
            let outside = || {
                let (host, _) = hosts.iter().find(|(_, is_url)| *is_url)?;
                host.split(':').next().map(names::service)
            };
            known.map(str::to_owned).or_else(outside)
        })
    }

    /// Whether the names of several settings begin with this word, as with the name of the application.
    fn is_prefix(&self, word: &str) -> bool {
        let begins =
            |(words, _): &&(Vec<String>, _)| words.first().is_some_and(|first| first == word);
        !NOT_THE_DATABASE.has(word) && self.all.iter().filter(begins).count() > 1
    }
}

/// The words of a name that may be that of a service.
fn stem(words: &[impl AsRef<str>]) -> String {
    let words = words.iter().map(AsRef::as_ref);
    words
        .filter(|word| !CALLS.has(word) && !FILLERS.has(word))
        .collect()
}

/// Whether words in any order name the size of a database's pool: `MAX_DB_CONNECTIONS`, `SHOP_DB_CONN_POOL_MAX`. One
/// other word may come first, for the application.
fn is_pool_size(words: &[String]) -> bool {
    const SIZES: Words = Words("MAX MAXIMUM SIZE CONNS CONNECTIONS");
    const POOLS: Words = Words("POOL CONN CONNS CONNECTION CONNECTIONS JDBC");
    let has = |list: Words| words.iter().any(|word| list.has(word));
    let is_known = |word: &String| {
        [SIZES, POOLS, DATABASE, Words("OPEN")]
            .iter()
            .any(|list| list.has(word))
    };
    let prefix = usize::from(has(DATABASE) && !has(NOT_THE_DATABASE));
    has(SIZES)
        && has(POOLS)
        && (has(DATABASE) || has(Words("POOL OPEN")))
        && words.iter().skip(prefix).all(is_known)
}
