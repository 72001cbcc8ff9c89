//! What the parameters of a connection string say: the size of its pool, the wait for it, and the timeout of statements.

use super::settings::Settings;
use super::texts;
use crate::document::Node;
use crate::files::Files;
use crate::files::addresses::addresses;
use system::notation::units::{letters, nanos, positive};
use system::notation::{Words, duration};
use system::{CallSettings, Origin, Pool, Slot, Sourced, System};

/// Names of parameters, without punctuation: ADO.NET and MongoDB, Prisma and mysql2, pgx, Rails, Ecto.
const SIZES: &str = "maximumpoolsize maxpoolsize connectionlimit poolmaxconns pool poolsize";

/// Names of parameters, and the nanoseconds of a number without a unit.
type Times = &'static [(&'static str, f64)];

/// What differs between the libraries that read such strings.
struct Driver {
    name: &'static str,
    size: Option<u32>,
    /// Each with its default in nanoseconds.
    wait: (Times, Option<f64>),
    timeout: (Times, Option<f64>),
}

/// Prisma, Rails, MongoDB; PostgreSQL itself, and its drivers for Java and Node.js; Go's for MySQL.
const ANY: Driver = Driver {
    name: "",
    size: None,
    wait: (
        &[
            ("pooltimeout checkouttimeout", 1e9),
            ("waitqueuetimeoutms", 1e6),
        ],
        None,
    ),
    timeout: (
        &[
            (
                "statementtimeout querytimeout sockettimeoutms timeoutms",
                1e6,
            ),
            ("sockettimeout readtimeout", 1e9),
        ],
        None,
    ),
};

/// Npgsql 10, SqlClient 7 and MySqlConnector 2.6 have the same defaults.
const ADO_NET: Driver = Driver {
    name: "ADO.NET",
    size: Some(100),
    wait: (
        &[("timeout connecttimeout connectiontimeout", 1e9)],
        Some(15e9),
    ),
    timeout: (&[("commandtimeout defaultcommandtimeout", 1e9)], Some(30e9)),
};

const PRISMA: Driver = Driver {
    name: "Prisma before 7",
    wait: (&[("pooltimeout", 1e9)], Some(10e9)),
    ..ANY
};

const JDBC_MYSQL: Driver = Driver {
    timeout: (&[("sockettimeout", 1e6)], None),
    ..ANY
};

/// Adds what the connection strings of a program say, and the `statement_timeout` of PostgreSQL itself.
pub(super) fn add_all(settings: &Settings, system: &mut System) {
    let own = &settings.program.service;
    for (_, value) in settings.named() {
        add(own, None, value.peek(), value, settings.files, system);
    }
    if (settings.has_format(texts::POSTGRESQL) || settings.is_image(Words("postgres")))
        && let Some((_, value)) = settings.find("POSTGRESQL_", Words("statement_timeout"))
        && let Some(time) = value
            .parsed(|_| nanos(&settings.text(value), 1e6))
            .and(positive(&settings.text(value), 1e6))
    {
        let mut calls = CallSettings::to(own);
        calls.timeout(Slot::AttemptTimeout, Some(time), value.origin());
        system.settings.push(calls);
    }
}

/// Adds what a text in the settings of a service says, if it is a connection string. `to` is its store, if that is known.
pub(crate) fn add(
    from: &str,
    to: Option<&str>,
    text: &str,
    place: &Node,
    files: &Files,
    system: &mut System,
) {
    let mut hosts = addresses(text).into_iter();
    let named = hosts.find_map(|(host, _)| files.service(host)).or(to);
    if named.is_some() {
        place.mark_read();
    }
    let parameters = Parameters::new(text);
    // A database may share a file of variables with its callers.
    if parameters.0.is_empty() || named == Some(from) {
        return;
    }
    let to = named.map(str::to_owned).or_else(|| database(from, system));
    let driver = parameters.driver(text);
    // A string for a database that the service is not known to call may be one for development.
    let default = to.as_ref().map(|_| Origin::Default(driver.name.into()));
    let time = |(times, usual): (Times, Option<f64>)| {
        let mut set = times.iter();
        let time = match set.find_map(|(names, bare)| Some((parameters.get(names)?, *bare))) {
            Some((text, bare)) => place.declares(nanos(text, bare)?),
            None => Sourced::new(usual?, default.clone()?),
        };
        // 0 is no limit.
        Some(time).filter(|time| time.value > 0.0)
    };
    let size = match parameters.get(SIZES) {
        Some(text) => text.parse().ok().map(|size| place.declares(size)),
        None => driver
            .size
            .zip(default.clone())
            .map(|(size, origin)| Sourced::new(size, origin)),
    };
    let size = size
        .filter(|size| size.value <= 1_000_000)
        .map(Pool::size_of);
    let max_wait = match parameters.get("checkouttimeout") {
        // Rails does not wait then.
        Some("0") => Some(place.declares(0.0)),
        _ => time(driver.wait),
    };
    let is_off = parameters
        .get("pooling")
        .is_some_and(|on| on.eq_ignore_ascii_case("false"));
    if !is_off && (size.is_some() || max_wait.is_some()) {
        let to = to.clone();
        system
            .service(from)
            .runtime
            .pools
            .push(Pool { to, size, max_wait });
    }
    if let (Some(to), Some(time)) = (to, time(driver.timeout)) {
        let mut calls = CallSettings::between(from, &to);
        calls.timeout(
            Slot::AttemptTimeout,
            Some(duration(time.value)),
            time.origin,
        );
        system.settings.push(calls);
    }
}

/// The database that a service calls, if there is exactly one.
fn database(from: &str, system: &System) -> Option<String> {
    let mut callees = system.find(from)?.all_callees();
    callees.retain(|to| system.find(to).is_some_and(|to| to.is_database()));
    callees.pop().filter(|_| callees.is_empty())
}

/// Names without punctuation, with their values.
struct Parameters(Vec<(String, String)>);

impl Parameters {
    fn new(text: &str) -> Self {
        // PostgreSQL's `options=-c%20statement_timeout%3D300`.
        let text = text.replace("%3D", "=").replace("%20", " ");
        // ADO.NET has spaces in its names; libpq has them between its parameters.
        let has_spaces = text.contains(';');
        let parts = text.split(|c| matches!(c, ';' | '?' | '&') || c == ' ' && !has_spaces);
        let pairs = parts.filter_map(|part| part.split_once('='));
        Self(
            pairs
                .map(|(name, value)| (letters(name), value.trim().to_owned()))
                .collect(),
        )
    }

    /// The value of the last with one of these names.
    fn get(&self, names: &'static str) -> Option<&str> {
        let found = self.0.iter().rfind(|(name, _)| Words(names).has(name));
        found.map(|(_, value)| &**value)
    }

    fn driver(&self, text: &str) -> &'static Driver {
        let has = |names| self.get(names).is_some();
        let is_ado = text.contains(';')
            && has("host server datasource")
            && has("database initialcatalog username userid uid")
            && !has("driver");
        if text.starts_with("jdbc:") {
            if text.starts_with("jdbc:postgresql:") {
                &ANY
            } else {
                &JDBC_MYSQL
            }
        } else if is_ado {
            &ADO_NET
        } else if text.contains("connection_limit=") {
            &PRISMA
        } else {
            &ANY
        }
    }
}
