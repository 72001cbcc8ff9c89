//! Pools of connections whose software is known: Spring's and PgBouncer's.

use super::settings::Settings;
use super::texts;
use crate::document::Notes;
use crate::document::unread::malformed;
use system::notation::Words;
use system::notation::units::nanos;
use system::{Holding, Origin, Pool, Sourced, System};

struct Library {
    name: &'static str,
    is_used: fn(&Settings) -> bool,
    /// Whether all that could change its defaults was imported.
    is_complete: fn(&Settings) -> bool,
    size: (Words, u32),
    /// Whether a size of 0 is no limit. Otherwise the library refuses it.
    may_be_unlimited: bool,
    /// Whether a wait of 0 fails at once. Otherwise it has no end.
    may_fail_at_once: bool,
    /// The names, the unit of a bare number and the default, both in nanoseconds.
    wait: (Words, f64, Option<f64>),
}

/// With R2DBC, Spring Boot sets up no pool for JDBC.
const LIBRARIES: [Library; 3] = [
    Library {
        name: "R2DBC in Spring Boot 3.5",
        is_used: |settings| settings.has_any("spring.r2dbc"),
        is_complete: |settings| settings.has_format(texts::SPRING),
        size: (Words("spring.r2dbc.pool.max-size"), 10),
        may_be_unlimited: false,
        may_fail_at_once: true,
        wait: (Words("spring.r2dbc.pool.max-acquire-time"), 1e6, None),
    },
    Library {
        name: "HikariCP 6.0",
        is_used: |settings| settings.has_any("spring.datasource"),
        is_complete: |settings| settings.has_format(texts::SPRING),
        size: (Words("spring.datasource.hikari.maximum-pool-size"), 10),
        may_be_unlimited: false,
        may_fail_at_once: false,
        wait: (
            Words("spring.datasource.hikari.connection-timeout"),
            1e6,
            Some(30e9),
        ),
    },
    Library {
        name: "PgBouncer 1.25",
        is_used: |settings| {
            settings.is_image(Words("pgbouncer")) || settings.has_format(texts::PGBOUNCER)
        },
        is_complete: |_| true,
        size: (Words("default_pool_size $PGBOUNCER_DEFAULT_POOL_SIZE"), 20),
        may_be_unlimited: true,
        may_fail_at_once: false,
        wait: (
            Words("query_wait_timeout $PGBOUNCER_QUERY_WAIT_TIMEOUT"),
            1e9,
            Some(120e9),
        ),
    },
];

pub(super) fn add(settings: &Settings, system: &mut System) {
    let Some(library) = LIBRARIES.iter().find(|library| (library.is_used)(settings)) else {
        return;
    };
    let default = if (library.is_complete)(settings) {
        Origin::Default(library.name.into())
    } else {
        Origin::Assumed(format!(
            "{}'s default; its settings were not imported",
            library.name
        ))
    };
    let usual_size = Sourced::new(library.size.1, default.clone());
    let size = match settings.find("", library.size.0) {
        Some((name, value)) => match settings.count(name, value, system) {
            Some(size) if size.value == 0 && !library.may_be_unlimited => {
                system.doubt_at(value, malformed(name, "0"));
                Some(usual_size)
            }
            size => size.map(Pool::size_of),
        },
        None => Some(usual_size),
    };
    let (names, bare, usual) = library.wait;
    let max_wait = match settings.find("", names) {
        Some((name, value)) => match nanos(&settings.text(value), bare) {
            Some(wait) => (wait > 0.0 || library.may_fail_at_once).then(|| value.declares(wait)),
            None => {
                system.doubt_at(value, malformed(name, value.peek()));
                system
                    .service(&settings.program.service)
                    .runtime
                    .has_unknown_pool_wait = true;
                usual.map(|wait| Sourced::assumed(wait, "its value is unknown"))
            }
        },
        None => usual.map(|wait| Sourced::new(wait, default)),
    };
    let runtime = &mut system.service(&settings.program.service).runtime;
    if library.name.starts_with("Hikari") {
        // With JPA, Spring Boot keeps the session open until the response, unless this is turned off.
        let in_view = settings.find("", Words("spring.jpa.open-in-view"));
        let is_off = in_view.is_some_and(|(_, value)| settings.text(value) == "false");
        runtime.holding = if settings.has_any("spring.jpa") && !is_off {
            Holding::UntilResponse
        } else {
            Holding::Transaction
        };
    }
    runtime.pools.push(Pool {
        to: None,
        size,
        max_wait,
    });
}
