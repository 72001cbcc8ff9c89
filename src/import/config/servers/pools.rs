//! Pools of connections whose software is known: Spring's, PgBouncer's, and those set in connection strings.

use super::super::addresses::addresses;
use super::super::tree::Node;
use super::super::units::{letters, nanos, positive};
use super::program::Settings;
use super::texts;
use crate::runtime::{Pool, Runtime};
use crate::settings::{CallSettings, Slot};
use crate::system::{Origin, Sourced, System};

struct Library {
    name: &'static str,
    is_used: fn(&Settings) -> bool,
    size: (&'static [&'static str], u32),
    /// The names, the unit of a bare number and the default, both in nanoseconds.
    wait: (&'static [&'static str], f64, Option<f64>),
}

const LIBRARIES: [Library; 3] = [
    Library {
        name: "HikariCP 6",
        is_used: |settings| settings.has_any("spring.datasource"),
        size: (&["spring.datasource.hikari.maximum-pool-size"], 10),
        wait: (
            &["spring.datasource.hikari.connection-timeout"],
            1e6,
            Some(30e9),
        ),
    },
    Library {
        name: "R2DBC in Spring Boot 3.5",
        is_used: |settings| settings.has_any("spring.r2dbc"),
        size: (&["spring.r2dbc.pool.max-size"], 10),
        wait: (&["spring.r2dbc.pool.max-acquire-time"], 1e6, None),
    },
    Library {
        name: "PgBouncer 1.24",
        is_used: |settings| {
            settings.is_image(&["pgbouncer"]) || settings.has_format(texts::PGBOUNCER)
        },
        size: (&["default_pool_size", "$PGBOUNCER_DEFAULT_POOL_SIZE"], 20),
        wait: (
            &["query_wait_timeout", "$PGBOUNCER_QUERY_WAIT_TIMEOUT"],
            1e9,
            Some(120e9),
        ),
    },
];

/// Parameters of connection strings: Npgsql and SqlClient, MongoDB, Prisma, pgx, Rails, Ecto.
const SIZES: [&str; 6] = [
    "maximumpoolsize",
    "maxpoolsize",
    "connectionlimit",
    "poolmaxconns",
    "pool",
    "poolsize",
];
/// With the nanoseconds of their units.
const WAITS: [(&str, f64); 3] = [
    ("pooltimeout", 1e9),
    ("checkouttimeout", 1e9),
    ("waitqueuetimeoutms", 1e6),
];

pub(super) fn add(settings: &Settings, runtime: &mut Runtime, system: &mut System) {
    let library = LIBRARIES.iter().find(|library| (library.is_used)(settings));
    if let Some(library) = library {
        let default = Origin::Default(library.name.into());
        let size = match settings.find("", library.size.0) {
            Some((name, value)) => settings.count(name, value, system),
            None => Some(Sourced::new(library.size.1, default.clone())),
        };
        let (names, bare, usual) = library.wait;
        let max_wait = match settings.find("", names) {
            Some((_, value)) => settings.time(value, bare),
            None => usual.map(|wait| Sourced::new(wait, default)),
        };
        runtime.pools.push(Pool {
            to: None,
            size,
            max_wait,
        });
    }
    for (_, value) in settings.program.variables.iter() {
        runtime
            .pools
            .extend(in_address(value.peek(), value.origin(), settings.files));
    }
}

/// PostgreSQL's `statement_timeout`, as the server or a connection string sets it.
pub(super) fn statement_timeouts(settings: &Settings) -> Vec<CallSettings> {
    let own = &settings.program.service;
    let mut all = Vec::new();
    let mut add = |mut calls: CallSettings, text: &str, value: &Node| {
        calls.timeout(Slot::AttemptTimeout, positive(text, 1e6), value.origin());
        all.push(calls);
    };
    if settings.has_format(texts::POSTGRESQL) || settings.is_image(&["postgres"]) {
        let set = settings.find("POSTGRESQL_", &["statement_timeout"]);
        set.inspect(|(_, value)| add(CallSettings::to(own), &settings.text(value), value));
    }
    for (_, value) in &settings.program.variables {
        let text = value.peek().replace("%3D", "=");
        let time = text
            .split_once("statement_timeout=")
            .and_then(|(_, rest)| rest.split(['&', ' ', '%', ';']).next());
        if let (Some(time), Some(to)) = (time, callee(&text, settings.files)) {
            add(CallSettings::between(own, &to), time, value);
        }
    }
    all.retain(|calls| !calls.layers.is_empty());
    all
}

fn callee(address: &str, files: &super::Files) -> Option<String> {
    let mut hosts = addresses(address).into_iter();
    hosts
        .find_map(|(host, _)| files.service(host.as_ref()))
        .map(str::to_owned)
}

/// The pool that the parameters of a connection string describe.
pub(crate) fn in_address(text: &str, origin: Origin, files: &super::Files) -> Option<Pool> {
    let parameters = text
        .split([';', '?', '&'])
        .filter_map(|part| part.split_once('='));
    let parameters: Vec<(String, &str)> = parameters
        .map(|(name, value)| (letters(name), value.trim()))
        .collect();
    let size = parameters
        .iter()
        .find(|(name, _)| SIZES.contains(&&**name))?;
    let size = size
        .1
        .parse()
        .ok()
        .filter(|size| (1..=1_000_000).contains(size))?;
    let wait = parameters.iter().find_map(|(name, value)| {
        let (_, bare) = WAITS.iter().find(|(known, _)| known == name)?;
        nanos(value, *bare).filter(|wait| *wait > 0.0)
    });
    Some(Pool {
        to: callee(text, files),
        size: Some(Sourced::new(size, origin.clone())),
        max_wait: wait.map(|wait| Sourced::new(wait, origin)),
    })
}
