//! What the name of a variable says: which kind of setting it is, about whom, and in which unit.

use super::super::addresses::addresses;
use super::super::tree::Node;
use super::program::Settings;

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
        "POOL_TIMEOUT POOL_WAIT POOL_WAIT_TIMEOUT POOL_MAX_WAIT POOL_ACQUIRE_TIMEOUT ACQUIRE_TIMEOUT POOL_ACQUISITION_TIMEOUT POOL_ACQUIRE POOL_CONNECTION_TIMEOUT CHECKOUT_TIMEOUT",
    ),
    (
        Kind::Overflow,
        "POOL_MAX_OVERFLOW POOL_OVERFLOW MAX_OVERFLOW",
    ),
    (
        Kind::PoolSize,
        "MAXIMUM_POOL_SIZE MAX_POOL_SIZE POOL_MAX_SIZE POOL_SIZE_MAX POOL_SIZE POOLSIZE POOL_MAX_CONNECTIONS POOL_MAX_CONNS POOL_MAX MAX_POOL POOL MAX_OPEN_CONNS MAX_OPEN_CONNECTIONS MAX_CONNECTIONS MAX_CONNS MAX_CONN CONNECTION_LIMIT MAX_SOCKETS POOL_LIMIT",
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
const CALLS: &str =
    "HTTP CLIENT REQUEST REQUESTS UPSTREAM DOWNSTREAM OUTBOUND CALL GRPC RPC API FETCH AXIOS HTTPX";
/// Words that say nothing about the callee.
const FILLERS: &str = "APP SERVICE SERVICES CLIENTS SVC DEFAULT READ RESPONSE BASE WEB SERVER";
const DATABASE: &str = "DB DATABASE PG POSTGRES POSTGRESQL MYSQL MARIADB SQL SQLALCHEMY JDBC HIKARI DATASOURCE STATEMENT QUERY";
const ADDRESS: &str = "URL URI HOST HOSTNAME ADDR ADDRESS ENDPOINT DSN TARGET URLS HOSTS";
/// Words in the names and images of databases, and of other stores.
pub(super) const DATABASES: &str =
    "db database postgres postgresql pg pgbouncer mysql mariadb mssql mongo mongodb";
pub(super) const STORES: &str = "redis valkey memcached cache kafka rabbitmq nats";
/// Words of names that may be about behaviour under load.
pub(super) const BEHAVIOUR: &str = "TIMEOUT DEADLINE RETRY RETRIES ATTEMPTS BACKOFF POOL POOLSIZE WORKERS THREADS THREAD CONCURRENCY CONNECTIONS CONNS BREAKER BULKHEAD LIMIT GOMAXPROCS MAXCONN BACKLOG CHILDREN";

pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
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
}

/// The words of a name in capitals: `Catalog__TimeoutMs` has three.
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
    let spaced = spaced.replace("PGPOOL_", "PG_POOL_");
    let words = spaced
        .split(['_', '.', '-', ':'])
        .filter(|word| !word.is_empty());
    words.map(str::to_owned).collect()
}

pub(super) fn variable<'a>(
    name: &'a str,
    value: &'a Node,
    settings: &Settings,
) -> Option<Variable<'a>> {
    let mut words = words(name);
    let last = words.last()?;
    let unit = UNITS
        .iter()
        .find(|(names, _)| is_in(names, last))
        .map(|(_, unit)| *unit);
    if unit.is_some() {
        words.pop();
        words.pop_if(|word| word == "IN");
    }
    let joined = format!("_{}", words.join("_"));
    let endings = ENDINGS
        .iter()
        .flat_map(|(kind, endings)| endings.split(' ').map(move |end| (*kind, end)));
    let mut fitting = endings.filter_map(|(kind, end)| {
        let start = joined.strip_suffix(end)?.strip_suffix('_')?;
        let start: Vec<&str> = start.split('_').skip(1).collect();
        Some((kind, target(kind, end, &start, settings)?))
    });
    let other = || is_pool_size(&words).then_some((Kind::PoolSize, Target::Database));
    let (kind, target) = fitting.next().or_else(other)?;
    Some(Variable {
        name,
        value,
        kind,
        target,
        unit,
    })
}

/// Whether words in any order name the size of a database's pool: `MAX_DB_CONNECTIONS`, `SHOP_DB_CONN_POOL_MAX`. One
/// other word may come first, for the application.
fn is_pool_size(words: &[String]) -> bool {
    const SIZES: &str = "MAX MAXIMUM SIZE";
    const POOLS: &str = "POOL CONN CONNS CONNECTION CONNECTIONS";
    const OTHERS: &str = "MIN MINIMUM INITIAL IDLE READ WRITE REPLICA TEST";
    let has = |list: &str| words.iter().any(|word| is_in(list, word));
    let is_known = |word: &String| {
        [SIZES, POOLS, DATABASE]
            .iter()
            .any(|list| is_in(list, word))
    };
    let own = usize::from(has(DATABASE) && !has(OTHERS));
    has(SIZES)
        && has(POOLS)
        && (has(DATABASE) || has("POOL"))
        && words.iter().skip(own).all(is_known)
}

/// Whom a variable is about whose name has these words before its ending.
fn target(kind: Kind, ending: &str, start: &[&str], settings: &Settings) -> Option<Target> {
    let stem = |words: &[&str]| -> String {
        let named = words
            .iter()
            .filter(|word| !is_in(CALLS, word) && !is_in(FILLERS, word));
        named.copied().collect()
    };
    let own = |name: &str| settings.files.similar(name).as_ref() == Some(&settings.program.service);
    let name = stem(start);
    if matches!(kind, Kind::Processes | Kind::Threads) {
        return (name.is_empty() || own(&name)).then_some(Target::Itself);
    }
    let is_pool = kind.is_of_pool();
    if start.iter().any(|word| is_in(DATABASE, word))
        && start.iter().all(|word| {
            is_in(DATABASE, word)
                || is_in(FILLERS, word)
                || own(word)
                || is_pool && *word == "CONNECTION"
        })
    {
        // Applications mostly retry their first connection, not their statements.
        return (is_pool || kind == Kind::Timeout).then_some(Target::Database);
    }
    // `API_TIMEOUT` is about the host in `API_URL`, and `CATALOG_HTTP_TIMEOUT` about that in `CATALOG_BASE_URL`.
    for (other, value) in &settings.named {
        let other = words(other);
        let other: Vec<&str> = other.iter().map(|word| &**word).collect();
        if let Some((last, before)) = other.split_last()
            && is_in(ADDRESS, last)
            && (before == start && !start.is_empty() || stem(before) == name && !name.is_empty())
        {
            let hosts = addresses(value.peek());
            let mut known = hosts
                .iter()
                .filter_map(|(host, _)| settings.files.service(host));
            let outside = || {
                hosts
                    .iter()
                    .find(|(_, is_url)| *is_url)
                    .and_then(|(host, _)| host.split(':').next())
            };
            if let Some(to) = known
                .next()
                .map(str::to_owned)
                .or_else(|| outside().map(crate::names::service))
            {
                return Some(Target::Callee(to));
            }
        }
    }
    if !name.is_empty() {
        return settings
            .files
            .similar(&name)
            .filter(|_| !own(&name))
            .map(Target::Callee);
    }
    let is_call = start.iter().any(|word| is_in(CALLS, word));
    match kind {
        _ if start.contains(&"SERVER") => None,
        _ if is_pool => (!is_call && (ending.contains("POOL") || kind == Kind::Overflow))
            .then_some(Target::Database),
        Kind::Timeout => is_call.then_some(Target::AnyCallee),
        _ => Some(Target::AnyCallee),
    }
}
