//! The servers that are known: how each is recognised, what its settings are called, and their defaults.

use super::super::tree::Node;
use super::program::Settings;
use super::texts;
use crate::system::Origin;

pub(super) struct Server {
    /// With the version whose defaults these are.
    pub(super) name: &'static str,
    pub(super) programs: &'static [&'static str],
    pub(super) images: &'static [&'static str],
    /// How the names of settings begin that only this server has.
    marks: &'static [&'static str],
    /// The format of its settings file, and the options that name such a file.
    pub(super) format: &'static str,
    pub(super) file_options: &'static [&'static str],
    /// Whether it is set up in a file that nothing needs to name.
    pub(super) prefers_file: bool,
    /// What the variables begin with that stand for its options.
    pub(super) prefix: &'static str,
    pub(super) processes: Count,
    mode: Mode,
    /// A setting, words in its value, and the mode that they select.
    other_modes: &'static [(Names, Names, Mode)],
    pub(super) one_core: bool,
    pub(super) see: &'static str,
}

/// See [`Settings::find`].
type Names = &'static [&'static str];

pub(super) struct Count {
    pub(super) names: Names,
    pub(super) default: Option<u32>,
}

/// How a process serves requests.
pub(super) struct Mode {
    pub(super) threads: Count,
    pub(super) blocks: bool,
}

const fn count(names: Names, default: u32) -> Count {
    let default = Some(default);
    Count { names, default }
}

const fn unset(names: Names) -> Count {
    let default = None;
    Count { names, default }
}

const fn blocking(threads: Count) -> Mode {
    let blocks = true;
    Mode { threads, blocks }
}

const fn event_loop(threads: Count) -> Mode {
    let blocks = false;
    Mode { threads, blocks }
}

/// One process with an event loop.
const PLAIN: Server = Server {
    name: "",
    programs: &[],
    images: &[],
    marks: &[],
    format: "",
    file_options: &[],
    prefers_file: false,
    prefix: "",
    processes: count(&[], 1),
    mode: event_loop(unset(&[])),
    other_modes: &[],
    one_core: true,
    see: "",
};

const WORKER_CLASS: Names = &["-k", "worker-class"];
const VIRTUAL: (Names, Names, Mode) = (
    &["spring.threads.virtual.enabled"],
    &["true"],
    event_loop(unset(&[])),
);

const TOMCAT: Server = Server {
    name: "Tomcat in Spring Boot 3.5",
    marks: &[
        "server.tomcat",
        "spring.threads.virtual",
        "spring.mvc",
        "server.servlet",
    ],
    format: texts::SPRING,
    prefers_file: true,
    mode: blocking(count(
        &["server.tomcat.threads.max", "server.tomcat.max-threads"],
        200,
    )),
    other_modes: &[VIRTUAL],
    one_core: false,
    see: "server.tomcat.threads.max",
    ..PLAIN
};

/// A server that starts another one comes before it.
static SERVERS: [Server; 20] = [
    Server {
        name: "gunicorn 23",
        programs: &["gunicorn"],
        marks: &["GUNICORN_"],
        format: texts::PYTHON,
        file_options: &["-c", "config"],
        prefix: "GUNICORN_",
        processes: count(&["-w", "workers", "$WEB_CONCURRENCY"], 1),
        mode: blocking(count(&["threads"], 1)),
        other_modes: &[
            (
                WORKER_CLASS,
                &["uvicorn", "aiohttp", "tornado"],
                event_loop(unset(&[])),
            ),
            (
                WORKER_CLASS,
                &["gevent", "eventlet", "asgi"],
                event_loop(count(&["worker-connections"], 1000)),
            ),
        ],
        see: "gunicorn --workers and --threads",
        ..PLAIN
    },
    Server {
        name: "uvicorn 0.58",
        programs: &["uvicorn", "fastapi"],
        marks: &["UVICORN_"],
        prefix: "UVICORN_",
        processes: count(&["workers", "$WEB_CONCURRENCY"], 1),
        mode: event_loop(unset(&["limit-concurrency"])),
        see: "uvicorn --workers",
        ..PLAIN
    },
    Server {
        name: "Hypercorn 0.18",
        programs: &["hypercorn"],
        format: texts::PYTHON,
        file_options: &["-c", "config"],
        prefix: "HYPERCORN_",
        processes: count(&["-w", "workers"], 1),
        see: "hypercorn --workers",
        ..PLAIN
    },
    Server {
        name: "Daphne 4",
        programs: &["daphne"],
        see: "the number of daphne processes",
        ..PLAIN
    },
    Server {
        name: "uWSGI 2.0",
        programs: &["uwsgi"],
        marks: &["UWSGI_"],
        format: texts::UWSGI,
        file_options: &["ini", "yaml", "xml", "json"],
        prefix: "UWSGI_",
        processes: count(&["-p", "processes", "workers"], 1),
        mode: blocking(count(&["threads"], 1)),
        other_modes: &[(&["gevent"], &[""], event_loop(unset(&["gevent"])))],
        see: "uWSGI's processes and threads",
        ..PLAIN
    },
    Server {
        name: "Waitress 3.0",
        programs: &["waitress-serve", "waitress"],
        prefix: "WAITRESS_",
        mode: blocking(count(&["threads"], 4)),
        see: "waitress-serve --threads",
        ..PLAIN
    },
    Server {
        name: "Unicorn 6.1",
        programs: &["unicorn", "unicorn_rails", "pitchfork"],
        marks: &["UNICORN_"],
        format: texts::UNICORN,
        file_options: &["-c", "config-file"],
        prefix: "UNICORN_",
        processes: count(
            &["worker_processes", "$UNICORN_WORKERS", "$WEB_CONCURRENCY"],
            1,
        ),
        mode: blocking(count(&[], 1)),
        see: "Unicorn's worker_processes",
        ..PLAIN
    },
    Server {
        name: "Puma 6",
        programs: &["puma", "rails"],
        marks: &["PUMA_", "RAILS_MAX_THREADS"],
        format: texts::PUMA,
        prefers_file: true,
        prefix: "PUMA_",
        processes: count(&["-w", "workers", "$WEB_CONCURRENCY"], 1),
        mode: blocking(count(
            &[
                "-t",
                "threads",
                "$RAILS_MAX_THREADS",
                "$PUMA_MAX_THREADS",
                "$MAX_THREADS",
            ],
            5,
        )),
        see: "workers and threads in config/puma.rb",
        ..PLAIN
    },
    Server {
        name: "PHP-FPM 8",
        programs: &["php-fpm"],
        images: &[":fpm", "php-fpm"],
        marks: &["PHP_FPM_", "FPM_PM_", "PM_MAX_CHILDREN"],
        format: texts::FPM,
        prefers_file: true,
        processes: count(
            &[
                "pm.max_children",
                "$PHP_FPM_PM_MAX_CHILDREN",
                "$PHP_FPM_MAX_CHILDREN",
                "$FPM_PM_MAX_CHILDREN",
            ],
            5,
        ),
        mode: blocking(count(&[], 1)),
        see: "PHP-FPM's pm.max_children",
        ..PLAIN
    },
    Server {
        name: "Jetty in Spring Boot 3.5",
        marks: &["server.jetty"],
        format: "",
        mode: blocking(count(
            &["server.jetty.threads.max", "server.jetty.max-threads"],
            200,
        )),
        see: "server.jetty.threads.max",
        ..TOMCAT
    },
    Server {
        name: "Undertow in Spring Boot 3.5",
        marks: &["server.undertow"],
        format: "",
        // By default eight for each core of the machine.
        mode: blocking(unset(&[
            "server.undertow.threads.worker",
            "server.undertow.worker-threads",
        ])),
        see: "server.undertow.threads.worker",
        ..TOMCAT
    },
    Server {
        name: "Spring WebFlux 6",
        marks: &[
            "server.netty",
            "spring.webflux",
            "spring.r2dbc",
            "spring.cloud.gateway.routes",
            "spring.cloud.gateway.httpclient",
            "spring.cloud.gateway.server.webflux",
        ],
        one_core: false,
        see: "an event loop has no limit",
        ..PLAIN
    },
    TOMCAT,
    Server {
        name: "Tomcat 10",
        programs: &["catalina.sh"],
        images: &["tomcat"],
        prefers_file: true,
        mode: blocking(count(&[], 200)),
        one_core: false,
        see: "maxThreads in server.xml",
        ..PLAIN
    },
    Server {
        name: "PM2 6",
        programs: &["pm2-runtime", "pm2-docker", "pm"],
        prefers_file: true,
        prefix: "PM2_",
        processes: count(&["-i", "instances"], 1),
        see: "pm2 --instances",
        ..PLAIN
    },
    Server {
        name: "Node.js 22",
        programs: &[
            "node", "nodejs", "npm", "npx", "yarn", "pnpm", "nodemon", "ts-node", "tsx", "bun",
            "deno",
        ],
        images: &["node"],

        processes: count(
            &[
                "$WEB_CONCURRENCY",
                "$WORKERS",
                "$CLUSTER_WORKERS",
                "$NODE_WORKERS",
            ],
            1,
        ),
        see: "the processes that cluster.fork starts",
        ..PLAIN
    },
    Server {
        name: "PgBouncer 1.24",
        programs: &["pgbouncer"],
        images: &["pgbouncer"],
        format: texts::PGBOUNCER,
        mode: event_loop(count(
            &["max_client_conn", "$PGBOUNCER_MAX_CLIENT_CONN"],
            100,
        )),
        see: "PgBouncer's max_client_conn",
        ..PLAIN
    },
    Server {
        name: "PostgreSQL 17",
        images: &[
            "postgres",
            "postgresql",
            "postgis",
            "timescaledb",
            "pgvector",
        ],
        format: texts::POSTGRESQL,
        file_options: &["config_file"],
        mode: blocking(count(
            &["-N", "max_connections", "$POSTGRESQL_MAX_CONNECTIONS"],
            100,
        )),
        prefix: "POSTGRESQL_",
        one_core: false,
        see: "PostgreSQL's max_connections",
        ..PLAIN
    },
    Server {
        name: "MySQL 8.4",
        programs: &["mysqld", "mariadbd"],
        images: &["mysql", "mysql-server", "mariadb", "percona-server"],
        format: texts::MYSQL,
        file_options: &["defaults-file", "defaults-extra-file"],
        mode: blocking(count(&["max_connections"], 151)),
        prefix: "MYSQL_",
        one_core: false,
        see: "MySQL's max_connections",
        ..PLAIN
    },
    Server {
        name: "Redis 7",
        programs: &["redis-server", "valkey-server"],
        images: &["redis", "valkey", "redis-stack", "redis-stack-server"],
        see: "Redis runs one command at a time",
        ..PLAIN
    },
];

pub(super) fn is_program(word: &str) -> bool {
    let name = super::command::program(word);
    SERVERS.iter().any(|server| server.programs.contains(&name))
}

/// The server of a program, and what shows that it is this one.
pub(super) fn server(settings: &Settings) -> Option<(&'static Server, Origin)> {
    let is_marked = |server: &Server| server.marks.iter().any(|mark| settings.has_any(mark));
    let has_file = |server: &Server| match server.format {
        texts::SPRING => false,
        // Applications have such settings, too.
        format @ (texts::PYTHON | texts::POSTGRESQL) => {
            settings.has_format(format) && settings.has_file_named(format)
        }
        format => settings.has_format(format),
    };
    // An image of a language may run anything; one of a store runs the store.
    let is_image = |server: &Server| {
        settings.is_image(server.images) && (server.programs.is_empty() || !settings.has_command())
    };
    let signs: [&dyn Fn(&Server) -> bool; 4] = [
        &|server| settings.runs(server.programs),
        &has_file,
        &is_image,
        &is_marked,
    ];
    let mut found = signs
        .iter()
        .filter_map(|sign| SERVERS.iter().find(|server| sign(server)));
    if let Some(server) = found.next() {
        return Some((server, Origin::Default(server.name.into())));
    }
    // Services of other languages may share a file of variables with this one.
    if settings.has_any("NODE_ENV") || settings.has_any("NODE_OPTIONS") {
        let node = SERVERS
            .iter()
            .find(|server| server.programs.contains(&"node"))?;
        return Some((node, Origin::assumed("its variables are those of Node.js")));
    }
    let is_spring = settings.has_any("spring.datasource") || settings.has_any("spring.jpa");
    let why = "Spring applications with JDBC mostly run in Tomcat";
    is_spring.then(|| (&TOMCAT, Origin::assumed(why)))
}

impl Server {
    /// How it serves requests, and the setting that selects that.
    pub(super) fn mode<'a>(&self, settings: &'a Settings) -> (&Mode, Option<&'a Node>) {
        for (names, words, mode) in self.other_modes {
            if let Some((_, node)) = settings.find(self.prefix, names) {
                let value = settings.text(node).to_ascii_lowercase();
                if words.iter().any(|word| value.contains(word)) {
                    return (mode, Some(node));
                }
            }
        }
        (&self.mode, None)
    }

    /// Any of its numbers that is set.
    pub(super) fn setting<'a>(&self, settings: &'a Settings) -> Option<&'a Node> {
        let counts = [&self.processes, &self.mode.threads].into_iter();
        let mut found = counts.filter_map(|count| settings.find(self.prefix, count.names));
        found.next().map(|(_, node)| node)
    }
}
