//! The servers that are known: how each is recognised, what its settings are called, and their defaults, as in the
//! source of the version in its name, if it has one.

use super::server::{Count, Mode, Names, Server};
use super::texts;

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
    one_process_modes: &[],
    one_core: true,
    zero_is_all_cores: false,
    rejects_above: &[],
    passes_options: false,
    see: "",
};

const WORKER_CLASS: Names = &["-k", "worker-class"];
const CELERY_POOL: Names = &["-P", "pool"];
const CELERY_THREADS: Count = unset(&["-c", "concurrency"]);
const VIRTUAL: (Names, Names, Mode) = (
    &["spring.threads.virtual.enabled"],
    &["true"],
    event_loop(unset(&[])),
);

pub(super) const TOMCAT: Server = Server {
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
    passes_options: true,
    see: "server.tomcat.threads.max",
    ..PLAIN
};

pub(super) const NODE: Server = Server {
    name: "Node.js",
    programs: &[
        "node", "nodejs", "npm", "npx", "yarn", "pnpm", "nodemon", "ts-node", "tsx", "bun", "deno",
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
    passes_options: true,
    see: "the processes that cluster.fork starts",
    ..PLAIN
};

/// A server that starts another one comes before it.
pub(super) static SERVERS: [Server; 21] = [
    Server {
        name: "Celery 5.7",
        programs: &["celery"],
        prefix: "CELERY_WORKER_",
        // By default one for each core of the machine.
        processes: unset(&["-c", "concurrency", "autoscale"]),
        mode: blocking(count(&[], 1)),
        one_process_modes: &[
            (CELERY_POOL, &["solo"], blocking(count(&[], 1))),
            (CELERY_POOL, &["threads"], blocking(CELERY_THREADS)),
            (
                CELERY_POOL,
                &["gevent", "eventlet"],
                event_loop(CELERY_THREADS),
            ),
        ],
        see: "celery worker --concurrency",
        ..PLAIN
    },
    Server {
        name: "gunicorn 26",
        programs: &["gunicorn"],
        marks: &["GUNICORN_"],
        format: texts::PYTHON,
        file_options: &["-c", "config"],
        prefers_file: true,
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
        name: "uvicorn 0.35",
        programs: &["uvicorn", "fastapi"],
        marks: &["UVICORN_"],
        prefix: "UVICORN_",
        processes: count(&["workers", "$WEB_CONCURRENCY"], 1),
        rejects_above: &["limit-concurrency"],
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
        name: "Daphne 4.2",
        programs: &["daphne"],
        see: "the number of daphne processes",
        ..PLAIN
    },
    Server {
        name: "uWSGI 2.0",
        programs: &["uwsgi"],
        marks: &["UWSGI_"],
        format: texts::UWSGI,
        file_options: &["ini", "-y", "yaml", "yml", "-x", "xml", "-j", "json"],
        prefers_file: true,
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
        programs: &["unicorn", "unicorn_rails"],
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
        name: "Puma 8",
        programs: &["puma", "rails"],
        marks: &["PUMA_", "RAILS_MAX_THREADS"],
        format: texts::PUMA,
        file_options: &["-C", "config"],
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
        name: "PHP-FPM",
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
        name: "WebFlux in Spring Boot 3.5",
        marks: &[
            "server.netty",
            "spring.webflux",
            "spring.r2dbc",
            "spring.cloud.gateway.routes",
            "spring.cloud.gateway.httpclient",
            "spring.cloud.gateway.server.webflux",
        ],
        one_core: false,
        passes_options: true,
        see: "an event loop has no limit",
        ..PLAIN
    },
    TOMCAT,
    Server {
        name: "Tomcat 10.1",
        programs: &["catalina.sh"],
        images: &["tomcat"],
        prefers_file: true,
        mode: blocking(count(&["maxThreads"], 200)),
        one_core: false,
        passes_options: true,
        see: "maxThreads in server.xml",
        ..PLAIN
    },
    Server {
        name: "PM2 7",
        // `pm2` without the digit, which may be a version.
        programs: &["pm2-runtime", "pm2-docker", "pm"],
        prefers_file: true,
        prefix: "PM2_",
        processes: count(&["-i", "instances"], 1),
        zero_is_all_cores: true,
        see: "pm2 --instances",
        ..PLAIN
    },
    NODE,
    Server {
        name: "PgBouncer 1.25",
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
        name: "PostgreSQL 15",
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
        name: "MySQL",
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
        name: "Redis",
        programs: &["redis-server", "valkey-server"],
        images: &["redis", "valkey", "redis-stack", "redis-stack-server"],
        see: "Redis runs one command at a time",
        ..PLAIN
    },
];
